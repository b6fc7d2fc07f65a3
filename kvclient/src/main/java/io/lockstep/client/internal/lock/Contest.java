package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.lock.Entrants.Kind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A request for a lock, a permit, a leadership or entry to a barrier: the key with which the caller queues, and the
 * rule that decides when its turn comes. All names include the keyspace's prefix.
 */
public record Contest(KeptLease lease, QueueKey key, Turn turn) {
    /**
     * Returns the request for a lock or an election, with the same keys as etcd's client libraries use.
     *
     * @param owner callers with the same lease and owner share one turn, which makes the lock re-entrant
     */
    public static Contest exclusive(ByteString name, KeptLease lease, ByteString value, Object owner) {
        Entrants entrants = new Entrants(name);
        return new Contest(lease, QueueKey.owned(entrants, lease, value, owner), Rivals.ofLock(entrants));
    }

    public static Contest read(ByteString name, KeptLease lease) {
        Entrants entrants = new Entrants(name);
        return new Contest(
                lease, QueueKey.unique(entrants, Kind.READ, lease, ByteString.EMPTY), Rivals.ofReader(entrants));
    }

    public static Contest write(ByteString name, KeptLease lease) {
        Entrants entrants = new Entrants(name);
        return new Contest(
                lease, QueueKey.unique(entrants, Kind.WRITE, lease, ByteString.EMPTY), Rivals.ofWriter(entrants));
    }

    public static Contest permit(ByteString name, int permits, KeptLease lease) {
        if (permits < 1) {
            throw new IllegalArgumentException("a semaphore needs at least one permit, not " + permits);
        }
        Permits rule = new Permits(new Entrants(name), permits);
        return new Contest(lease, QueueKey.unique(rule.entrants(), Kind.PERMIT, lease, rule.number()), rule);
    }

    public static Contest party(Assembly barrier, KeptLease lease) {
        return new Contest(lease, QueueKey.unique(barrier.entrants(), Kind.PARTY, lease, barrier.number()), barrier);
    }

    /**
     * Joins the queue, and completes on the event loop when the caller's turn comes. If the future fails or is
     * cancelled, the place is released.
     */
    public CompletableFuture<QueuePlace> enter(Caller caller, Duration timeout) {
        return new QueuePlace(caller, this).take(timeout);
    }
}
