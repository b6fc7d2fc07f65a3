package io.lockstep.harness.agent;

import io.lockstep.node.boot.wiring.FaultInjectionDecorator;
import io.lockstep.node.serve.read.ReadPosition;
import io.lockstep.node.serve.read.ReadPositionQuery;
import io.lockstep.node.serve.read.StalenessBound;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs inside a node, and sends its process a SIGSTOP at chosen points (steps) inside a read, or inside the ReadIndex
 * round that refreshes the staleness bound. The test must resume the process, and checks that every reported bound
 * holds wherever the pause was.
 *
 * <p>All threads resume at once, and the one that was between the two steps would usually proceed first. So that thread
 * sometimes sleeps a little longer while the others run.
 *
 * <p>Stops are enabled if the system property {@code lockstep.test.stop-at} names a file. While that file exists, the
 * process stops in turn at each step in its comma-separated list. Without the property, reads do not pass through this
 * class. Any thread may call.
 */
public final class ReadPauseInjector implements FaultInjectionDecorator {
    public static final String PROPERTY = "lockstep.test.stop-at";

    private static final Logger LOG = LoggerFactory.getLogger(ReadPauseInjector.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** If no thread reaches the next stopping point within this time, that point is skipped. */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The minimum extra sleep of the thread that stopped the process: enough for clients to get their late responses and
     * ask again.
     */
    private static final long MIN_BEHIND_MILLIS = 100;

    private static final long MAX_BEHIND_MILLIS = 300;
    private static final long MIN_RUN_MILLIS = 300;
    private static final long MAX_RUN_MILLIS = 1_000;

    /** Where the process can be stopped. */
    enum Step {
        /** The ReadIndex round's start time has been noted, but the leader has not been asked yet. */
        MARKED,
        /** The leader was asked for the read index, and has not answered yet. */
        ASKED,
        /** The leader's response has arrived, but has not been passed to the round yet. */
        ANSWERED,
        /** The read index has been applied here, but the staleness bound is not published yet. */
        APPLIED,
        /** The staleness bound is published, but the reads of the round are not answered yet. */
        PUBLISHED,
        /** A reader has taken the newest staleness proof, but not its view yet. */
        PROOF,
        /** A reader has its view, but has not read the clock yet. */
        VIEW
    }

    /** Empty if stops are not enabled. */
    private final String file = System.getProperty(PROPERTY, "");

    /** This object's lock guards the fields below: readers and Raft threads use them. */
    private List<Step> steps = List.of();

    private int turn;
    private long turnSinceNanos = System.nanoTime();
    private long nextPollNanos = System.nanoTime();
    private long nextStopNanos = System.nanoTime();

    @Override
    public ReadPositionQuery query(ReadPositionQuery query) {
        if (file.isEmpty()) {
            return query;
        }
        return () -> {
            pass(Step.MARKED);
            CompletableFuture<ReadPosition> response =
                    query.ask().whenComplete((index, failure) -> pass(Step.ANSWERED));
            pass(Step.ASKED);
            return response;
        };
    }

    @Override
    public StalenessBound bound(StalenessBound bound, double maxClockDrift) {
        if (file.isEmpty()) {
            return bound;
        }
        return new StalenessBound(maxClockDrift) {
            @Override
            public void prove(Timestamp begun) {
                boolean stopped = pass(Step.APPLIED);
                super.prove(begun);
                if (stopped) {
                    // This is usually the apply thread. Delay it, so that readers use the new staleness bound before
                    // this thread continues.
                    sleepAfterResume();
                } else {
                    pass(Step.PUBLISHED);
                }
            }
        };
    }

    @Override
    public StalenessProvider staleness(StalenessProvider staleness) {
        if (file.isEmpty()) {
            return staleness;
        }
        return new StalenessProvider() {
            @Override
            public Proof newest() {
                Proof newest = staleness.newest();
                pass(Step.PROOF);
                return newest;
            }

            @Override
            public void asked() {
                staleness.asked();
            }
        };
    }

    @Override
    public ReadViewProvider views(ReadViewProvider views) {
        if (file.isEmpty()) {
            return views;
        }
        return () -> {
            ReadView newest = views.acquire();
            pass(Step.VIEW);
            return newest;
        };
    }

    /** Returns whether the process was stopped here. */
    private boolean pass(Step step) {
        if (!isItsTurn(step, System.nanoTime())) {
            return false;
        }
        // Bypass the logger: the test counts these lines, whatever the log level is.
        System.err.println("test stop at " + step.name().toLowerCase(Locale.ROOT));
        stop();
        // Sleep extra at random, but never just before a staleness bound is published. The state could catch up during
        // that sleep, and then even a wrong bound would hold.
        if (step != Step.APPLIED
                && step != Step.ANSWERED
                && ThreadLocalRandom.current().nextBoolean()) {
            sleepAfterResume();
        }
        synchronized (this) {
            nextStopNanos = System.nanoTime() + randomNanos(MIN_RUN_MILLIS, MAX_RUN_MILLIS);
            turnSinceNanos = nextStopNanos;
        }
        return true;
    }

    private synchronized boolean isItsTurn(Step step, long nowNanos) {
        if (nowNanos - nextPollNanos >= 0) {
            nextPollNanos = nowNanos + POLL_NANOS;
            steps = wanted();
        }
        if (steps.isEmpty() || nowNanos - nextStopNanos < 0) {
            return false;
        }
        if (nowNanos - turnSinceNanos > TURN_NANOS) {
            nextTurn(nowNanos);
        }
        if (steps.get(turn % steps.size()) != step) {
            return false;
        }
        nextTurn(nowNanos);
        // Keep other threads from stopping the process until this thread has resumed and scheduled the next stop.
        nextStopNanos = nowNanos + TimeUnit.DAYS.toNanos(1);
        return true;
    }

    private void nextTurn(long nowNanos) {
        turn++;
        turnSinceNanos = nowNanos;
    }

    private List<Step> wanted() {
        try {
            return Arrays.stream(Files.readString(Path.of(file)).strip().split(","))
                    .map(name -> Step.valueOf(name.strip().toUpperCase(Locale.ROOT)))
                    .toList();
        } catch (IOException notThere) {
            return List.of();
        } catch (IllegalArgumentException e) {
            LOG.warn("{} names an unknown step: {}", file, e.getMessage());
            return List.of();
        }
    }

    /** Returns once the test has sent SIGCONT. */
    private static void stop() {
        String self = String.valueOf(ProcessHandle.current().pid());
        try {
            new ProcessBuilder("kill", "-STOP", self).start().waitFor();
        } catch (IOException e) {
            LOG.warn("this process can't be stopped: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void sleepAfterResume() {
        try {
            TimeUnit.NANOSECONDS.sleep(randomNanos(MIN_BEHIND_MILLIS, MAX_BEHIND_MILLIS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static long randomNanos(long minMillis, long maxMillis) {
        return TimeUnit.MILLISECONDS.toNanos(ThreadLocalRandom.current().nextLong(minMillis, maxMillis));
    }
}
