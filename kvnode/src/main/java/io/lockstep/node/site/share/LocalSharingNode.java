package io.lockstep.node.site.share;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What the links need from this node. */
public interface LocalSharingNode {
    MaintenanceClock clock();

    /** Whether this node leads its cluster, and the cluster accepts writes. Any thread may call. */
    boolean leads();

    /** Returns the shared prefixes as of the newest view. Any thread may call. */
    List<Share> shares();

    /** Returns how this member keeps strangers from its keys. */
    Protection protection();

    /** Returns the request with this cluster's id and client URLs. */
    PullRequest introduced(PullRequest request);

    /** Whether a command {@code tend_share} would have work for this prefix. May read from the disk. */
    boolean isDue(ByteString prefix);

    /**
     * Proposes a command on the cluster's own behalf.
     *
     * @return completes once {@link #shares} shows the command's effect; fails with a {@code KvException} if the
     *     command is rejected or its outcome is unknown
     */
    CompletableFuture<?> propose(Command.Builder command);
}
