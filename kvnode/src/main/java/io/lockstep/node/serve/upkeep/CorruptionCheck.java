package io.lockstep.node.serve.upkeep;

import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.ReadView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects corruption by comparing hashes of the members' states. Members that have applied the same log must compute
 * the same hash.
 *
 * <p>The leader runs a comparison periodically, and also soon after a member has started. For that purpose, a member
 * that has just started notifies the leader repeatedly, until the leader has asked for its hash. All members hash the
 * same range of revisions. If a member has compacted its history in the meantime, the leader asks it again later.
 *
 * <p>If a member's hash differs from the hash of a majority, the leader raises the CORRUPT alarm for that member. From
 * then on, no command can change keys, and the affected member serves no reads. Disarming the alarm repairs nothing, so
 * the leader then compares the states again at once.
 *
 * <p>Hashing reads the whole state, so it runs on its own thread. That thread computes one hash at a time, and pauses
 * regularly to leave CPU time for other work.
 */
public final class CorruptionCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptionCheck.class);
    /**
     * The timeout for a member's hash. It allows the member to wait for an earlier hash, and then to hash tens of gigabytes.
     */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(15);

    /**
     * How long after a member's start the states are compared. Members often start together, and one comparison then
     * covers them all.
     */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(3);

    /**
     * The extra delay before a starting member notifies the leader. If the leader has just started too, it compares all
     * states without a notification.
     */
    private static final long NOTIFY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_TRIES = 5;

    /** The revisions to hash. Only hashes with the same compact revision cover the same history. */
    public record HashRequest(long revision, long compactRevision) {}

    /** What the check needs from the node. Any thread may call these methods, and they must not block. */
    public interface Cluster {
        boolean hasLeader();

        boolean leads();

        /** Whether the alarm CORRUPT is raised for any member. */
        boolean isAlarmed();

        long self();

        List<Long> others();

        ReadView view();

        /** Completes once the view contains everything that was acknowledged before the call. */
        CompletableFuture<?> caughtUp();

        /** Asks another member for its hash. The result is empty if that member can't hash these revisions. */
        CompletableFuture<Optional<Integer>> ask(long member, HashRequest request, Duration timeout);

        /**
         * Waits until this member has caught up, then makes the leader call {@link CorruptionCheck#onStarted}. May fail
         * silently.
         */
        void notifyLeader();

        /** Raises the alarm CORRUPT for a member. */
        CompletableFuture<?> raiseAlarm(long member);
    }

    private enum Outcome {
        COMPARED,
        /** Not all members could be compared: one had compacted to another revision, or its response was lost. */
        INCOMPLETE
    }

    /**
     * A member's response to a request for its hash.
     *
     * @param away whether the member was unreachable. Its state is compared later, when it restarts and notifies the
     *     leader
     */
    private record Response(Optional<Integer> hash, boolean away) {
        static CompletableFuture<Response> of(CompletableFuture<Optional<Integer>> hash) {
            return hash.thenApply(known -> new Response(known, false))
                    .exceptionally(failure ->
                            new Response(Optional.empty(), KvException.causeOf(failure) instanceof KvException.Failed));
        }
    }

    private final Cluster cluster;
    private final long intervalNanos;
    private final Executor thread;
    private final MaintenanceClock clock;

    /** The time of the next comparison or notification. Guarded by this, like the next four fields. */
    private long nextNanos;

    /** Whether an extra comparison is needed, in addition to the periodic ones. */
    private boolean wanted = true;

    private boolean wasAlarmed;
    private boolean underWay;
    private int tries;

    /**
     * @param interval the time between periodic comparisons; zero means to compare only after a member has started
     */
    public CorruptionCheck(Cluster cluster, Duration interval, Executor thread, MaintenanceClock clock) {
        this.cluster = cluster;
        this.intervalNanos = interval.toNanos();
        this.thread = thread;
        this.clock = clock;
        this.nextNanos = clock.nanoTime() + START_NANOS;
    }

    /** Starts a comparison if one is due. The node's clock calls this every few milliseconds. */
    public void onTick(long nowNanos) {
        if (isDue(nowNanos)) {
            check().whenComplete(this::ended);
        }
    }

    private synchronized boolean isDue(long nowNanos) {
        boolean isAlarmed = cluster.isAlarmed();
        if (wasAlarmed && !isAlarmed) {
            wanted = true;
            nextNanos = nowNanos;
        }
        wasAlarmed = isAlarmed;
        if (wanted && !cluster.hasLeader()) {
            nextNanos = nowNanos + START_NANOS;
        }
        if (underWay || nowNanos - nextNanos < 0) {
            return false;
        }
        if (cluster.leads()) {
            underWay = wanted || intervalNanos > 0;
            wanted = false;
            return underWay;
        }
        if (wanted && nowNanos - nextNanos >= NOTIFY_NANOS) {
            nextNanos = nowNanos + RETRY_NANOS;
            cluster.notifyLeader();
        }
        return false;
    }

    /** Schedules a comparison, because another member has started and has notified this one as its leader. */
    public synchronized void onStarted() {
        if (!wanted) {
            wanted = true;
            tries = 0;
            nextNanos = clock.nanoTime() + START_NANOS;
        }
    }

    private synchronized void ended(@Nullable Outcome outcome, @Nullable Throwable failure) {
        underWay = false;
        boolean again = outcome != Outcome.COMPARED;
        if (again && ++tries >= MAX_TRIES) {
            LOG.warn("the members' states could not all be compared", failure);
            again = false;
        }
        if (again) {
            wanted = true;
            nextNanos = clock.nanoTime() + RETRY_NANOS;
        } else {
            tries = 0;
            nextNanos = clock.nanoTime() + (wanted ? START_NANOS : intervalNanos);
        }
    }

    private CompletableFuture<Outcome> check() {
        List<Long> others = cluster.others();
        if (others.isEmpty()) {
            return CompletableFuture.completedFuture(Outcome.COMPARED);
        }
        return cluster.caughtUp().thenCompose(ready -> {
            ReadView view = cluster.view();
            HashRequest request = new HashRequest(view.revision(), view.compactRevision());
            view.close();
            SortedMap<Long, CompletableFuture<Response>> responses = new TreeMap<>();
            responses.put(cluster.self(), Response.of(answer(request)));
            for (long other : others) {
                responses.put(other, Response.of(cluster.ask(other, request, RESPONSE_TIMEOUT)));
            }
            return CompletableFuture.allOf(responses.values().toArray(new CompletableFuture<?>[0]))
                    .thenCompose(all -> judge(request, responses));
        });
    }

    private CompletableFuture<Outcome> judge(
            HashRequest request, SortedMap<Long, CompletableFuture<Response>> responses) {
        SortedMap<Long, Integer> hashes = new TreeMap<>();
        Outcome outcome = Outcome.COMPARED;
        for (var member : responses.entrySet()) {
            Response response = member.getValue().join();
            response.hash().ifPresent(hash -> hashes.put(member.getKey(), hash));
            if (response.hash().isEmpty() && !response.away()) {
                outcome = Outcome.INCOMPLETE;
            }
        }
        List<Long> corrupt = StateHashVote.corrupt(hashes, responses.size());
        if (corrupt.isEmpty()) {
            LOG.info(
                    "{} of {} members have the same state at revision {}",
                    hashes.size(),
                    responses.size(),
                    request.revision());
            return CompletableFuture.completedFuture(outcome);
        }
        LOG.error(
                "the state of members {} differs from the others' at revision {} (compact revision {}); hashes by member: {}",
                corrupt,
                request.revision(),
                request.compactRevision(),
                hashes);
        List<CompletableFuture<?>> alarms = new ArrayList<>();
        corrupt.forEach(member -> alarms.add(cluster.raiseAlarm(member)));
        return CompletableFuture.allOf(alarms.toArray(new CompletableFuture<?>[0]))
                .thenApply(raised -> Outcome.COMPARED);
    }

    /** Computes this member's hash, which is empty if it can't hash these revisions. Any thread may call this. */
    public CompletableFuture<Optional<Integer>> answer(HashRequest request) {
        asked();
        try {
            return CompletableFuture.supplyAsync(() -> hash(request), thread).thenApply(this::answered);
        } catch (RejectedExecutionException busyOrClosing) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    /** Postpones this member's next notification or comparison, because the leader has just asked for its hash. */
    private synchronized void asked() {
        if (!cluster.leads()) {
            nextNanos = clock.nanoTime() + RESPONSE_TIMEOUT.toNanos();
        }
    }

    private synchronized Optional<Integer> answered(Optional<Integer> hash) {
        if (!cluster.leads() && (hash.isPresent() || ++tries >= MAX_TRIES)) {
            wanted = false;
            tries = 0;
            nextNanos = clock.nanoTime() + intervalNanos;
        }
        return hash;
    }

    private Optional<Integer> hash(HashRequest request) {
        ReadView view = cluster.view();
        try {
            if (view.compactRevision() != request.compactRevision() || view.revision() < request.revision()) {
                return Optional.empty();
            }
            return Optional.of(
                    view.hashKv(request.revision(), new CpuThrottle()).hash());
        } catch (KvException tooLate) {
            LOG.info("revision {} can't be hashed for the comparison: {}", request.revision(), tooLate.getMessage());
            return Optional.empty();
        } catch (RuntimeException unreadable) {
            LOG.error("the state can't be read for the comparison with other members", unreadable);
            return Optional.empty();
        } finally {
            view.close();
        }
    }
}
