package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.lock.WaiterKeyLayout.Kind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A request for a lock, a permit, a leadership or entry to a barrier: the key with which the caller queues, and the
 * rule that decides when its turn comes. All names include the keyspace's prefix.
 */
public record AcquireRequest(KeptAliveLease lease, WaiterKey key, AcquireRule rule) {
    /**
     * Returns the request for a lock or an election, with the same keys as etcd's client libraries use.
     *
     * @param owner callers with the same lease and owner share one turn, which makes the lock re-entrant
     */
    public static AcquireRequest exclusive(ByteString name, KeptAliveLease lease, ByteString value, Object owner) {
        WaiterKeyLayout layout = new WaiterKeyLayout(name);
        return new AcquireRequest(
                lease, WaiterKey.owned(layout, lease, value, owner), MutualExclusionRule.ofLock(layout));
    }

    public static AcquireRequest read(ByteString name, KeptAliveLease lease) {
        WaiterKeyLayout layout = new WaiterKeyLayout(name);
        return new AcquireRequest(
                lease,
                WaiterKey.unique(layout, Kind.READ, lease, ByteString.EMPTY),
                MutualExclusionRule.ofReader(layout));
    }

    public static AcquireRequest write(ByteString name, KeptAliveLease lease) {
        WaiterKeyLayout layout = new WaiterKeyLayout(name);
        return new AcquireRequest(
                lease,
                WaiterKey.unique(layout, Kind.WRITE, lease, ByteString.EMPTY),
                MutualExclusionRule.ofWriter(layout));
    }

    public static AcquireRequest permit(ByteString name, int permits, KeptAliveLease lease) {
        if (permits < 1) {
            throw new IllegalArgumentException("a semaphore needs at least one permit, not " + permits);
        }
        SemaphoreRule rule = new SemaphoreRule(new WaiterKeyLayout(name), permits);
        return new AcquireRequest(lease, WaiterKey.unique(rule.layout(), Kind.PERMIT, lease, rule.number()), rule);
    }

    public static AcquireRequest party(BarrierRule barrier, KeptAliveLease lease) {
        return new AcquireRequest(
                lease, WaiterKey.unique(barrier.layout(), Kind.PARTY, lease, barrier.number()), barrier);
    }

    /**
     * Joins the queue, and completes on the event loop when the caller's turn comes. If the future fails or is
     * cancelled, the queue entry is released.
     */
    public CompletableFuture<LockQueueEntry> enter(RpcCaller caller, Duration timeout) {
        return new LockQueueEntry(caller, this).take(timeout);
    }
}
