package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.lockstep.api.election.LeaderKey;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.lock.LockQueueEntry;
import java.util.concurrent.CompletableFuture;

/**
 * The leadership of an election, held until it is closed or lost. If a slow process must not write after it has lost
 * the leadership, add the condition {@link #leads} to its transactions. To campaign again after a loss, use a
 * {@link LeaderLatch}. Thread safe.
 */
public final class Leadership implements AutoCloseable {
    private final LockQueueEntry entry;
    private final LeaderKey leader;
    private final Elections elections;

    Leadership(LockQueueEntry entry, ByteString name, Elections elections) {
        this.entry = entry.guard();
        this.leader = LeaderKey.newBuilder()
                .setName(name)
                .setKey(entry.key())
                .setRev(entry.created())
                .setLease(entry.lease().id())
                .build();
        this.elections = elections;
    }

    /**
     * Returns the stored key that exists as long as this caller leads, and the revision that created that key. The
     * revision rises from leader to leader.
     */
    public LeaderKey key() {
        return leader;
    }

    /**
     * Returns a fencing token for other systems: the revision at which this caller became the leader. Each later leader
     * gets a higher token.
     */
    public long revision() {
        return entry.token();
    }

    /**
     * Whether this caller is still the leader. It turns false before the lease can expire, as measured by this
     * process's clock, and about a second after another client has deleted the key or revoked the lease.
     */
    public boolean isLeader() {
        return entry.isHeld();
    }

    /** Completes if the leadership is lost before it is closed. Callbacks run on a thread that they may block. */
    public CompletableFuture<Void> lost() {
        return entry.lostForUser();
    }

    /**
     * Returns a condition that is true as long as this caller leads. It works in the transactions of every keyspace.
     */
    public Compare leads() {
        return Compare.whole(entry.held());
    }

    /**
     * Changes the value that others see of the leader, and blocks until that is done.
     *
     * @throws DefiniteFailure with "election: not leader" if the leadership has ended
     */
    public void proclaim(String value) {
        requireNonNull(value, "value");
        BlockingCallAdapter.await(() -> elections.proclaimInner(leader, ByteString.copyFromUtf8(value)));
    }

    /** Resigns. Blocks for a few seconds at most; the client then keeps trying until the lease ends. */
    @Override
    public void close() {
        BlockingCallAdapter.awaitRelease(entry.leave());
    }
}
