package io.lockstep.node.rpc;

import com.google.protobuf.ByteString;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.PullRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports on the links to the peers of shared prefixes. Any thread may call, and it does not block. */
@FunctionalInterface
public interface ShareLinkReporter {
    /**
     * Returns the links of a prefix as this site's leader sees them, since the leader pulls the peers' rows. The future
     * completes within about a second. It may fail, or lack some peers, if the leader does not answer.
     */
    CompletableFuture<List<PeerLink>> ofLeader(ByteString prefix);

    /**
     * Forwards a peer's pull to this site's leader, because the peer may have new addresses. If the message is lost,
     * the next pull repeats it.
     */
    default void announce(PullRequest request) {}
}
