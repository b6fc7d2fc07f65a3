package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Message;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The progress of JRaft's replication to one peer, derived from the requests and responses that pass through the
 * transport.
 *
 * <p>The threads that send requests and the threads that handle responses update the progress. The watchdog thread, the
 * apply thread and {@code MembershipReconciler} read it.
 */
public final class ReplicationProgress {
    /** The number of snapshots in flight to the peer. */
    private final AtomicInteger installing = new AtomicInteger();

    /** Written by the threads that send and by those that handle responses, read by the watchdog. */
    private volatile long lastSentNanos = System.nanoTime();

    /** When the peer last asked for a chunk of a snapshot. Written by event loops, read by the transport's timer. */
    private volatile long chunkRequestedNanos = System.nanoTime();

    /** Written under the lock by the threads that handle responses, read by the watchdog and the apply thread. */
    private volatile Match matched = new Match(0, 0);

    /**
     * The peer has every entry that was committed at this time. The initial value is in the distant past. Written by
     * the threads that handle responses, read by {@code MembershipReconciler}.
     */
    private volatile long currentAtNanos = System.nanoTime() - Long.MAX_VALUE / 2;

    /** The last entry that the peer has, as it reported to the leader of a term. */
    private record Match(long term, long index) {
        /**
         * Returns the newer of the two matches: responses to large and to small requests are handled by different
         * threads, and may overtake each other.
         */
        Match and(Match other) {
            boolean newer = other.term > term || (other.term == term && other.index > index);
            return newer ? other : this;
        }
    }

    /** Restarts the peer's idle time, as if a message had just been sent. */
    public void begin() {
        lastSentNanos = System.nanoTime();
    }

    /**
     * Wraps the callback of a request that replicates entries or a snapshot, and returns any other callback unchanged.
     */
    PendingRequest.Callback observe(Message request, PendingRequest.Callback callback) {
        if (request instanceof RpcRequests.InstallSnapshotRequest install) {
            lastSentNanos = System.nanoTime();
            installing.incrementAndGet();
            Match last = new Match(install.getTerm(), install.getMeta().getLastIncludedIndex());
            return (response, error) -> {
                lastSentNanos = System.nanoTime();
                // Record the match first: a peer with no entries and no snapshot in flight would be offered another.
                note(response, last);
                installing.decrementAndGet();
                callback.complete(response, error);
            };
        }
        if (request instanceof RpcRequests.AppendEntriesRequest append && !RaftRequestDispatcher.isHeartbeat(append)) {
            long sentNanos = System.nanoTime();
            lastSentNanos = sentNanos;
            Match last = new Match(append.getTerm(), append.getPrevLogIndex() + append.getEntriesCount());
            boolean coversCommitted = last.index >= append.getCommittedIndex();
            return (response, error) -> {
                if (note(response, last) && coversCommitted) {
                    currentAtNanos = sentNanos;
                }
                callback.complete(response, error);
            };
        }
        return callback;
    }

    /** Records that an observed request could not be sent, so that its callback will never run. */
    void notSent(Message request) {
        if (request instanceof RpcRequests.InstallSnapshotRequest) {
            installing.decrementAndGet();
        }
    }

    /** Records a response, and returns whether it is a success. */
    private synchronized boolean note(@Nullable Message response, Match last) {
        boolean has = (response instanceof RpcRequests.AppendEntriesResponse append && append.getSuccess())
                || (response instanceof RpcRequests.InstallSnapshotResponse install && install.getSuccess());
        if (has) {
            matched = matched.and(last);
        }
        return has;
    }

    void chunkRequested() {
        chunkRequestedNanos = System.nanoTime();
    }

    long chunkRequestedNanos() {
        return chunkRequestedNanos;
    }

    /** Whether the peer is being sent a snapshot. */
    public boolean isInstalling() {
        return installing.get() > 0;
    }

    /** The last entry that the peer is known to have, in its log or in a snapshot. */
    public long matchedIndex() {
        return matched.index;
    }

    /** Whether the peer is known to have every entry that was committed at the given time. */
    public boolean hasAllCommittedAt(long nanos) {
        return currentAtNanos - nanos >= 0;
    }

    /** When entries, a probe or a snapshot were last in flight to the peer. */
    public long lastActivityNanos() {
        return installing.get() > 0 ? System.nanoTime() : lastSentNanos;
    }
}
