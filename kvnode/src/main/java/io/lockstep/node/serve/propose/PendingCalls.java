package io.lockstep.node.serve.propose;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.NoLeaderTimeout;
import io.lockstep.node.serve.propose.PendingCall.Attempt;
import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the calls on this node whose commands have no result yet. If a caller gives up while its command is in flight,
 * the call remains here for some time. The cluster still has to process the command, so the call still counts towards
 * the limits on pending writes.
 *
 * <p>The proposing threads add calls. The apply thread removes a call when it has the call's result. The clock thread
 * ends and removes calls that have timed out.
 */
final class PendingCalls {
    /** How long past its deadline an accepted write is still tracked, so that its outcome can be counted. */
    private static final long ACCEPTED_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** How long past its deadline a command in flight still counts towards the limits once its call has ended. */
    private static final long ABANDONED_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ConcurrentHashMap<Long, PendingCall> calls = new ConcurrentHashMap<>();

    /** Used only by the clock thread. */
    private final NoLeaderTimeout leaderTimeout;

    /** Used only by the clock thread. */
    private long tickNanos;

    PendingCalls(ProposerLimits limits, long nowNanos) {
        this.leaderTimeout = new NoLeaderTimeout(limits.electionTimeout(), nowNanos);
        this.tickNanos = nowNanos;
    }

    int size() {
        return calls.size();
    }

    Collection<PendingCall> all() {
        return calls.values();
    }

    void add(PendingCall call) {
        calls.put(call.counter, call);
    }

    /** Removes the call that has this result. The caller must release its permit. */
    @Nullable
    PendingCall take(long counter) {
        return calls.remove(counter);
    }

    void remove(PendingCall call) {
        calls.remove(call.counter);
        call.releasePermit();
    }

    /**
     * Returns the weight of the calls whose connection to the leader broke. Their commands may never have arrived, so they
     * do not count towards the {@link AdaptivePendingLimit}. Otherwise a link that breaks under load would block this node
     * until those calls end.
     */
    long cutOffWeight(IntToLongFunction weightOfBytes) {
        long weight = 0;
        for (PendingCall call : calls.values()) {
            Attempt attempt = call.attempt();
            weight += attempt != null && attempt.cutOff ? weightOfBytes.applyAsLong(call.bytes) : 0;
        }
        return weight;
    }

    /** Ends overdue calls and removes those that need no more tracking. Runs on the clock thread. */
    void onTick(boolean leaderKnown, boolean inLongCommand, long nowNanos) {
        long applyingNanos = inLongCommand ? nowNanos - tickNanos : 0;
        tickNanos = nowNanos;
        leaderTimeout.observe(leaderKnown, nowNanos);
        for (PendingCall call : calls.values()) {
            Attempt attempt = call.attempt();
            if (attempt != null) {
                call.extensionNanos = Math.min(call.extensionNanos + applyingNanos, call.caller.maxExtensionNanos());
            }
            long lateNanos = nowNanos - call.deadlineNanos - call.extensionNanos;
            if (call.result.isDone()) {
                if (attempt == null || lateNanos > ABANDONED_TIMEOUT_NANOS) {
                    remove(call);
                }
            } else if (call.isQueued() && leaderTimeout.isOver(call.arrivedNanos, call.deadlineNanos, nowNanos)) {
                call.end(KvError.NO_LEADER, KvError.TIMEOUT_LEADER_FAILED);
            } else if (lateNanos >= (call.isAccepted() ? ACCEPTED_TIMEOUT_NANOS : 0)) {
                call.end(KvError.TIMEOUT, KvError.TIMEOUT);
            }
        }
    }
}
