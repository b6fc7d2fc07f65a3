package io.lockstep.node.serve.expiry;

import com.google.protobuf.ByteString;
import io.lockstep.node.serve.propose.ReplicatedLog.Leadership;
import io.lockstep.proto.site.SiteRecord;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** What leases need from the Raft group and the replicated state. Any thread may call, and no method blocks. */
public interface LeaseCluster {
    /** The leader that this member is in contact with, even if its own disk or apply thread hangs. */
    Leadership heardLeadership();

    LogProgress progress();

    /** Completes once this member has applied everything that was committed before the call. */
    CompletableFuture<?> catchUp(long deadlineNanos);

    /** Calls another member. Fails with {@code STOPPED} if that member's release lacks this kind of call. */
    CompletableFuture<ByteString> call(long memberId, String kind, ByteString request, Duration timeout);

    /** The revision of users and roles in this member's state; 0 while auth is off. */
    long authRevision();

    /** The role and epoch of this site in this member's state. */
    SiteRecord site();
}
