package io.lockstep.jepsen.participant;

import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.LockLost;
import io.lockstep.client.Mutex;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.TxnResult;
import io.lockstep.client.WatchOptions;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.participant.TimelineHistory.Event;
import io.lockstep.jepsen.participant.TimelineHistory.Hold;
import io.lockstep.jepsen.participant.TimelineHistory.Watched;
import io.lockstep.jepsen.participant.TimelineHistory.Write;
import io.lockstep.jepsen.workload.BackgroundWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Applications that write, lock and watch with the Java client. Each client has the endpoints of both sites, and no
 * other setting. Two run from start to end, and list the sites in opposite orders. A third one keeps restarting, and
 * lists the standby first. {@link TimelineHistory} explains what they record.
 */
public final class TimelineParticipant implements Participant {
    private static final String KEY = BackgroundWorkload.CHAIN_KEY;
    private static final int PAUSE_MILLIS = 80;
    private static final Duration SHORT_LIFE = Duration.ofSeconds(2);
    /** How long a client gets after the last fault for each of its final steps. */
    private static final Duration LAST_STEP = Duration.ofSeconds(25);

    private final Cluster cluster;
    private final BackgroundThreadGroup background = new BackgroundThreadGroup();
    // The users' threads write the following fields, and the test's thread reads them at the end.
    private final AtomicLong ids = new AtomicLong();
    private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
    private final Queue<Hold> holds = new ConcurrentLinkedQueue<>();
    private final Queue<Watcher> watchers = new ConcurrentLinkedQueue<>();

    public TimelineParticipant(Cluster cluster) {
        this.cluster = cluster;
        List<String> endpoints = new ArrayList<>();
        cluster.nodesOfAllSites().forEach(node -> endpoints.add(cluster.host(node) + ":" + cluster.clientPort()));
        String[] leaderFirst = endpoints.toArray(String[]::new);
        Collections.reverse(endpoints);
        String[] standbyFirst = endpoints.toArray(String[]::new);
        background.start("near-user", () -> runApplication(leaderFirst, background::isWorking));
        background.start("far-user", () -> runApplication(standbyFirst, background::isWorking));
        background.repeat("restarting-user", PAUSE_MILLIS, () -> {
            long endNanos = System.nanoTime() + SHORT_LIFE.toNanos();
            runApplication(standbyFirst, () -> System.nanoTime() - endNanos < 0);
        });
    }

    private void runApplication(String[] endpoints, BooleanSupplier lives) {
        try (KvClient client = KvClient.builder().endpoints(endpoints).build()) {
            User user = new User(client.keys());
            while (lives.getAsBoolean()) {
                user.step();
                Wait.millis(PAUSE_MILLIS);
            }
            if (!background.isWorking()) {
                user.finish();
            }
        }
    }

    /** The thread of one application owns it. */
    private final class User {
        private final Keyspace keys;
        private Watcher watcher = new Watcher();
        private long lastWrite;

        User(Keyspace keys) {
            this.keys = keys;
        }

        /** Returns whether the watch has started, and both a write and a lock have succeeded. */
        boolean step() {
            try {
                if (watcher.failed || watcher.startedNanos == 0) {
                    watcher = new Watcher();
                    watcher.start(keys);
                    watchers.add(watcher);
                }
                boolean written = write();
                return lock() && written;
            } catch (ClientException | LockLost duringFault) {
                return false;
            }
        }

        private boolean write() {
            long parent = keys.get(KEY).map(Long::parseLong).orElse(0L);
            Compare unchanged =
                    parent == 0 ? Compare.missing(KEY) : Compare.value(KEY).equalTo(Long.toString(parent));
            long sentNanos = System.nanoTime();
            long id = ids.incrementAndGet();
            long revision = 0;
            try {
                TxnResult result = keys.commit(Txn.when(unchanged).then(Op.put(KEY, Long.toString(id))));
                if (result.succeeded()) {
                    revision = result.acked().revision().orElseThrow();
                    lastWrite = id;
                }
                return result.succeeded();
            } finally {
                writes.add(new Write(id, parent, revision, sentNanos, System.nanoTime()));
            }
        }

        private boolean lock() {
            Mutex mutex = keys.mutex(BackgroundWorkload.OTHERS_PREFIX + "mutex");
            long requestedNanos = System.nanoTime();
            try {
                if (!mutex.tryLock(Duration.ofMillis(PAUSE_MILLIS))) {
                    return false;
                }
            } catch (InterruptedException e) {
                throw new IllegalStateException("interrupted", e);
            }
            holds.add(new Hold(mutex.revision(), requestedNanos, System.nanoTime()));
            mutex.unlock();
            return true;
        }

        /** Shows that the client has recovered, and that its watch is not silently stuck. */
        void finish() {
            if (!Wait.until(LAST_STEP, PAUSE_MILLIS, this::step)) {
                throw new IllegalStateException("the client can't write, lock and watch, although all faults are over");
            }
            watcher.awaited = lastWrite;
            Wait.until(LAST_STEP, PAUSE_MILLIS, () -> watcher.failed || watcher.last >= lastWrite);
        }
    }

    /** The client's thread writes what the watch delivers, the user's thread the rest, and the test's thread reads. */
    private static final class Watcher {
        private final Queue<Event> events = new ConcurrentLinkedQueue<>();
        private volatile long startedNanos;
        private volatile long awaited;
        private volatile long last;
        private volatile boolean failed;

        /** The watch lasts until it fails, or its client is closed. */
        void start(Keyspace keys) {
            var _ = keys.watch(
                    WatchOptions.key(KEY),
                    event -> {
                        long id = Long.parseLong(event.value());
                        events.add(new Event(id, event.revision()));
                        last = id;
                    },
                    failure -> failed = true);
            startedNanos = System.nanoTime();
        }
    }

    @Override
    public void settle(Duration timeout) {
        if (!background.join(System.nanoTime() + timeout.toNanos())) {
            background.uncaughtExceptions().add("a call has not ended, although all faults are over");
        }
    }

    @Override
    public ParticipantHistory history() {
        List<Watched> watches = watchers.stream()
                .map(each -> new Watched(each.startedNanos, List.copyOf(each.events), each.awaited, each.failed))
                .toList();
        return ParticipantHistory.ofTimelines(new TimelineHistory(
                List.copyOf(writes), List.copyOf(holds), watches, cluster.losses(), background.uncaughtExceptions()));
    }

    @Override
    public void close() {
        background.stop();
    }
}
