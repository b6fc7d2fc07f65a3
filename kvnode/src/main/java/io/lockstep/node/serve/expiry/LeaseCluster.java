package io.lockstep.node.serve.expiry;

import com.google.protobuf.ByteString;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.proto.forward.KeepAlive;
import io.lockstep.proto.forward.RenewRequest;
import io.lockstep.proto.site.SiteRecord;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;

/**
 * The operations that the lease code needs from the Raft group and the replicated state. Any thread may call these
 * methods, and none of them blocks.
 */
public interface LeaseCluster {
    /** The leader that this member is in contact with, even if its own disk or apply thread hangs. */
    RaftLeadership heardLeadership();

    LogProgress progress();

    /** How many other voters have answered this member in the last seconds. */
    int reachableVoters();

    /** Whether a crowd of clients is connecting to this member, or logging in. Call it on every tick. */
    boolean hasWaitingCrowd(long nowNanos);

    /** The longest time that a client of that crowd has waited for a handshake or a log-in. */
    long crowdWaitNanos();

    /** Sends all other members a notice. It may be lost. */
    void notifyPeers(String kind, ByteString payload);

    /** Registers the receiver of one kind of notice. It gets the payload and the time of arrival, on an event loop. */
    void onNotice(String kind, ObjLongConsumer<ByteString> receiver);

    /** Completes once this member has applied everything that was committed before the call. */
    CompletableFuture<?> catchUp(long deadlineNanos);

    /** Calls another member. Fails with {@code STOPPED} if that member's release lacks this kind of call. */
    CompletableFuture<ByteString> call(long memberId, String kind, ByteString request, Duration timeout);

    /** Returns the request for the leader, with what this member knows of the users. */
    RenewRequest renewRequest(List<KeepAlive> keepAlives);

    /**
     * Returns the keep-alives that the permissions on this member forbid. They are checked only if this member's
     * permissions are newer than those that the sender of the request used.
     */
    Set<KeepAlive> denied(RenewRequest request);

    /** The role and epoch of this site in this member's state. */
    SiteRecord site();
}
