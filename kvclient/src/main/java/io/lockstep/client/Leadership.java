package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.api.election.LeaderKey;
import io.lockstep.api.election.ProclaimResponse;
import io.lockstep.client.internal.call.Blocking;
import io.lockstep.client.internal.lock.QueuePlace;
import java.util.concurrent.CompletableFuture;

/**
 * An election that was won, until it is closed. If a slow process must not write after it has lost the leadership, add the condition
 * {@link #leads} to its transactions. A {@link LeaderLatch} also campaigns again after a loss. Thread safe.
 */
public final class Leadership implements AutoCloseable {
    private final QueuePlace place;
    private final LeaderKey leader;
    private final Elections elections;

    Leadership(QueuePlace place, ByteString name, Elections elections) {
        this.place = place.guard();
        this.leader = LeaderKey.newBuilder()
                .setName(name)
                .setKey(place.key())
                .setRev(place.created())
                .setLease(place.lease().id())
                .build();
        this.elections = elections;
    }

    /**
     * Returns the stored key that exists as long as this caller leads, and the revision that created it, which rises from leader to
     * leader.
     */
    public LeaderKey key() {
        return leader;
    }

    /**
     * Whether this caller still leads. It turns false before the lease can expire, by this process's own clock, and about a second after
     * somebody has deleted the key or revoked the lease.
     */
    public boolean isLeader() {
        return place.isHeld();
    }

    /** Completes if the leadership is lost before it is closed. Dependents run on a thread that they may block. */
    public CompletableFuture<Void> lost() {
        return place.lostForUser();
    }

    /** Returns a condition that is true as long as this caller leads. It works in the transactions of every keyspace. */
    public Compare leads() {
        return place.held().whole();
    }

    /**
     * Changes the value that others see of the leader, and blocks until that is done.
     *
     * @throws DefiniteFailure with "election: not leader" if the leadership has ended
     */
    public void proclaim(String value) {
        var unused = Blocking.await(() -> elections.proclaimInner(leader, ByteString.copyFromUtf8(value)));
    }

    /** @deprecated use {@link #proclaim(String)}, or {@link Elections#proclaim} for bytes and a future */
    @Deprecated(since = "0.3.0")
    public CompletableFuture<ProclaimResponse> proclaim(ByteString value) {
        return elections.proclaim(leader, value);
    }

    /** Resigns. Waits for that for at most a few seconds; the client then continues to try until the lease ends. */
    @Override
    public void close() {
        Blocking.farewell(place.leave());
    }
}
