package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.client.KeyRange;
import io.lockstep.client.internal.call.Caller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * What a caller competes for: the key with which it queues, and the rule that decides when its turn comes. All names
 * include the keyspace's prefix.
 */
public record Contest(KeptLease lease, QueueKey key, Turn turn) {
    /**
     * Returns the contest for a lock or an election, with the same keys as etcd's client libraries use.
     *
     * @param owner callers with the same lease and owner share one turn, which makes the lock re-entrant
     */
    public static Contest exclusive(ByteString name, KeptLease lease, ByteString value, Object owner) {
        return new Contest(lease, QueueKey.owned(name, lease, value, owner), Rivals.forName(name));
    }

    public static Contest read(ByteString name, KeptLease lease) {
        return new Contest(lease, QueueKey.unique(name, "read", lease, ByteString.EMPTY), beforeReader(name));
    }

    public static Contest write(ByteString name, KeptLease lease) {
        return new Contest(lease, QueueKey.unique(name, "write", lease, ByteString.EMPTY), beforeWriter(name));
    }

    public static Contest permit(ByteString name, int permits, KeptLease lease) {
        if (permits < 1) {
            throw new IllegalArgumentException("a semaphore needs at least one permit, not " + permits);
        }
        ByteString number = ByteString.copyFromUtf8(Integer.toString(permits));
        return new Contest(
                lease,
                QueueKey.unique(name, "permit", lease, number),
                new Permits(below(name, "/permit/"), permits, number));
    }

    /** A reader waits for the writers that came before it. */
    static Turn beforeReader(ByteString name) {
        return new Rivals(below(name, "/write/"));
    }

    /** A writer waits for all readers and writers that came before it. */
    static Turn beforeWriter(ByteString name) {
        return new Rivals(KeyRange.between(
                below(name, "/read/").key(), below(name, "/write/").end()));
    }

    private static KeyRange below(ByteString name, String kind) {
        return KeyRange.prefix(name.concat(ByteString.copyFromUtf8(kind)));
    }

    /**
     * Joins the queue, and completes on the event loop when the caller's turn comes. If the future fails or is
     * cancelled, the place is released.
     */
    public CompletableFuture<QueuePlace> enter(Caller caller, Duration timeout) {
        return new QueuePlace(caller, this).take(timeout);
    }
}
