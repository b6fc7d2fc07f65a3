package io.lockstep.node.rpc;

import io.lockstep.api.DeleteRangeRequest;
import java.util.concurrent.CompletableFuture;

/** This member's quota and disk space. Any thread may call, and no method blocks. */
public interface DiskQuota {
    /** Whether a write of this cost fits, as {@link io.lockstep.node.state.mvcc.WriteQuotaCost} computes it. */
    boolean hasSpaceFor(long costBytes);

    /** Estimates how much of this member's disk the keys of a range use. */
    long diskBytes(DeleteRangeRequest range);

    /** Whether this many more bytes fit on the disk and still leave half of the required free space. */
    boolean isDiskFreeFor(long bytes);

    /** Raises the NOSPACE alarm. Completes once it is raised or the attempt has failed, and never exceptionally. */
    CompletableFuture<Void> raiseAlarm(long deadlineNanos);

    /** The quota for the state's size on disk and in memory; 0 if there is none. */
    long quotaBytes();

    /** Says how close this member is to refusing writes, and what helps; empty while it has enough space. */
    default String warning() {
        return "";
    }
}
