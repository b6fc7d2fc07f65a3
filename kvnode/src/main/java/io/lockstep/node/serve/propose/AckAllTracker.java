package io.lockstep.node.serve.propose;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.MemoryPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Delays the response to an {@code ack=all} write until the other members have applied the write too.
 *
 * <p>This node asks another member for its applied index only while a write is waiting for that member. At most one
 * such request per member is in flight, and it specifies the lowest index that any waiting write needs. The member
 * responds as soon as it has applied that index. A write therefore costs one round trip, and no polling is needed.
 *
 * <p>A waiting write is already committed, so it never fails in this class. Instead, its response lists the ids of the
 * members that have not confirmed it. That response is sent in any of these cases:
 *
 * <ul>
 *   <li>The write's deadline passes.
 *   <li>None of the missing members has responded for two election timeouts.
 *   <li>Too many writes are already waiting. The write is then answered at once.
 * </ul>
 *
 * <p>Any thread may call this class.
 */
public final class AckAllTracker implements AutoCloseable {
    /** Asks another member for its applied index. */
    @FunctionalInterface
    public interface AppliedIndexQuery {
        /** Completes with the member's applied index once it reaches {@code index}, or after {@code wait}. */
        CompletableFuture<Long> ask(long memberId, long index, Duration wait);
    }

    /**
     * Limits the waiting writes, and thus the cost of processing a member's response, which is compared with every
     * waiting write.
     */
    static final int MAX_WAITING = 10_000;

    /** Bounds the memory held by the responses of waiting writes. */
    private static final long MAX_BYTES =
            Math.min(64L << 20, MemoryPlan.ofThisProcess().budgetedHeapBytes() / 32);

    private final Budget budget;
    private final AppliedIndexQuery query;
    /** How long a member may be silent before writes stop waiting for it. */
    private final Duration maxSilence;
    /** How long a member waits to reach the requested index before it answers with its current one. */
    private final Duration answerWithin;
    /** A write waits at least this long even for a silent member, because the member may just have come back. */
    private final Duration minWait;

    /** This object's lock guards the fields below: callers, peer event loops and the clock thread use them. */
    private final Map<Long, Peer> peers = new HashMap<>();

    private final Set<Waiter> waiters = new HashSet<>();
    private long waitingBytes;
    private long notAwaited;
    private boolean closed;

    public AckAllTracker(AppliedIndexQuery query, Duration electionTimeout, AdmissionControl admission) {
        this.budget =
                admission.newBudget("ack_all_writes", BudgetLimits.withoutQueue(MAX_BYTES / MAX_WAITING * MAX_WAITING));
        this.query = query;
        this.maxSilence = electionTimeout.multipliedBy(2);
        this.answerWithin = electionTimeout.dividedBy(2);
        this.minWait = electionTimeout.dividedBy(4);
    }

    /** @param bytes the size of the response that is held during the wait */
    public record Caller(ClientId client, long bytes, long deadlineNanos) {}

    private static final class Peer {
        private long applied;
        private boolean asking;
        /** When the first unanswered question was sent to this member; 0 if it answered the last one. */
        private long silentSinceNanos;
    }

    private static final class Waiter {
        private final long index;
        private final long sinceNanos = System.nanoTime();
        private final long deadlineNanos;
        private final long bytes;
        private final Set<Long> missing;
        private final CompletableFuture<List<Long>> response = new CompletableFuture<>();

        Waiter(long index, Collection<Long> members, long bytes, long deadlineNanos) {
            this.index = index;
            this.bytes = bytes;
            this.missing = new HashSet<>(members);
            this.deadlineNanos = deadlineNanos;
        }
    }

    /**
     * Waits until other members have applied an index.
     *
     * @param index a log index that this node has applied
     * @param members the ids of the members to wait for
     * @return completes with the members that have not reported the index, by the deadline at the latest
     */
    public CompletableFuture<List<Long>> await(long index, Collection<Long> members, Caller caller) {
        long bytes = caller.bytes();
        Waiter waiter = new Waiter(index, members, bytes, caller.deadlineNanos());
        synchronized (this) {
            waiter.missing.removeIf(member -> peer(member).applied >= index);
            boolean mustWait = !waiter.missing.isEmpty() && !closed;
            Permit permit = mustWait && bytes <= MAX_BYTES
                    ? budget.tryAcquire(caller.client(), Math.max(bytes, MAX_BYTES / MAX_WAITING))
                    : null;
            if (permit == null) {
                if (mustWait) {
                    notAwaited++;
                    budget.report(caller.client());
                }
                waiter.response.complete(waiter.missing.stream().sorted().toList());
                return waiter.response;
            }
            waiter.response.whenComplete((missing, failure) -> permit.release());
            waiters.add(waiter);
            waitingBytes += bytes;
        }
        for (long member : members) {
            askIfAwaited(member);
        }
        return waiter.response;
    }

    private Peer peer(long member) {
        return peers.computeIfAbsent(member, id -> new Peer());
    }

    private void askIfAwaited(long member) {
        long lowest;
        Duration within = answerWithin;
        synchronized (this) {
            Peer peer = peer(member);
            if (peer.asking || closed) {
                return;
            }
            lowest = waiters.stream()
                    .filter(waiter -> waiter.missing.contains(member))
                    .mapToLong(waiter -> waiter.index)
                    .min()
                    .orElse(0);
            if (lowest == 0) {
                return;
            }
            peer.asking = true;
            if (peer.silentSinceNanos == 0) {
                peer.silentSinceNanos = System.nanoTime();
            } else {
                // A member that is back but lagging must answer before the write gives up on it.
                within = minWait.dividedBy(2);
            }
        }
        query.ask(member, lowest, within).whenComplete((index, failure) -> answered(member, index));
    }

    private void answered(long member, Long index) {
        List<Waiter> done = new ArrayList<>();
        synchronized (this) {
            Peer peer = peer(member);
            peer.asking = false;
            if (index != null) {
                peer.silentSinceNanos = 0;
                peer.applied = Math.max(peer.applied, index);
                for (Waiter waiter : waiters) {
                    if (waiter.index <= peer.applied && waiter.missing.remove(member) && waiter.missing.isEmpty()) {
                        done.add(waiter);
                    }
                }
                remove(done);
            }
        }
        done.forEach(waiter -> waiter.response.complete(List.of()));
        if (index != null) {
            askIfAwaited(member); // after a failure, the next tick asks again
        }
    }

    /** Ends overdue waits and repeats failed questions. The clock thread calls this on every tick. */
    public void onTick(long nowNanos) {
        Map<Waiter, List<Long>> over = new HashMap<>();
        Set<Long> awaited = new HashSet<>();
        synchronized (this) {
            for (Waiter waiter : waiters) {
                if (nowNanos - waiter.deadlineNanos >= 0
                        || waiter.missing.stream().allMatch(member -> isGivenUp(member, waiter, nowNanos))) {
                    over.put(waiter, waiter.missing.stream().sorted().toList());
                } else {
                    awaited.addAll(waiter.missing);
                }
            }
            remove(over.keySet());
        }
        over.forEach((waiter, missing) -> waiter.response.complete(missing));
        awaited.forEach(this::askIfAwaited);
    }

    /** The caller must hold this object's lock. */
    private void remove(Collection<Waiter> ended) {
        for (Waiter waiter : ended) {
            waiters.remove(waiter);
            waitingBytes -= waiter.bytes;
        }
    }

    /** The number of writes that are waiting for other members. */
    public synchronized int waiting() {
        return waiters.size();
    }

    public synchronized long waitingBytes() {
        return waitingBytes;
    }

    /** The number of writes that were answered at once because too many others were waiting. */
    public synchronized long notAwaitedTotal() {
        return notAwaited;
    }

    private boolean isGivenUp(long member, Waiter waiter, long nowNanos) {
        long since = peer(member).silentSinceNanos;
        return since != 0
                && nowNanos - since > maxSilence.toNanos()
                && nowNanos - waiter.sinceNanos > minWait.toNanos();
    }

    @Override
    public void close() {
        List<Waiter> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(waiters);
            remove(open);
        }
        open.forEach(waiter -> waiter.response.complete(List.copyOf(waiter.missing)));
    }
}
