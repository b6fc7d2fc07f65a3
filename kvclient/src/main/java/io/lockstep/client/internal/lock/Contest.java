package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.client.KeyRange;
import io.lockstep.client.internal.call.Caller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** What a caller competes for: the key that it queues with, and the rule that gives it its turn. Names are stored keys. */
public record Contest(KeptLease lease, QueueKey key, Turn turn) {
    /**
     * A lock or an election, with the keys of etcd's client libraries.
     *
     * @param owner places with the same lease and owner have their turn together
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

    /** A writer waits for all that came before it. */
    static Turn beforeWriter(ByteString name) {
        return new Rivals(KeyRange.between(
                below(name, "/read/").key(), below(name, "/write/").end()));
    }

    private static KeyRange below(ByteString name, String kind) {
        return KeyRange.prefix(name.concat(ByteString.copyFromUtf8(kind)));
    }

    /** Completes on the event loop when the turn comes. If it fails or is cancelled, the place is released. */
    public CompletableFuture<QueuePlace> enter(Caller caller, Duration timeout) {
        return new QueuePlace(caller, this).take(timeout);
    }
}
