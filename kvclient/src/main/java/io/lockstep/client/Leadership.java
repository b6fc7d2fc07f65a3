package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.api.election.LeaderKey;
import io.lockstep.api.election.ProclaimResponse;
import io.lockstep.client.internal.call.Blocking;
import io.lockstep.client.internal.lock.QueuePlace;
import java.util.concurrent.CompletableFuture;

/**
 * An election that was won. {@link #isLeader} is reliable by this process's own clock. If a slow process must not write
 * after it has lost the leadership, add the condition {@link #leads} to its transactions.
 */
public final class Leadership implements AutoCloseable {
    private final QueuePlace place;
    private final LeaderKey leader;
    private final Elections elections;
    private volatile boolean resigned;

    Leadership(QueuePlace place, ByteString name, Elections elections) {
        this.place = place;
        this.leader = LeaderKey.newBuilder()
                .setName(name)
                .setKey(place.key())
                .setRev(place.created())
                .setLease(place.lease().id())
                .build();
        this.elections = elections;
    }

    /**
     * The key that exists as long as this caller leads, and the revision that created it, which rises from leader to
     * leader.
     */
    public LeaderKey key() {
        return leader;
    }

    /** Whether this caller certainly leads still: it has not resigned, nor is its lease lost. */
    public boolean isLeader() {
        return !resigned && place.lease().isAlive();
    }

    /** A condition that holds as long as this caller leads. */
    public Compare leads() {
        return place.isMine().whole();
    }

    /** Changes what the others see of the leader; fails with "election: not leader" once it is another. */
    public CompletableFuture<ProclaimResponse> proclaim(ByteString value) {
        return elections.proclaim(leader, value);
    }

    /** Resigns. Waits for that for at most a few seconds; the client then continues to try until the lease ends. */
    @Override
    public void close() {
        Blocking.farewell(resign());
    }

    CompletableFuture<Void> resign() {
        resigned = true;
        return place.leave();
    }
}
