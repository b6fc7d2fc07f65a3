package io.lockstep.node.site.share;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.ShareStatus;
import io.lockstep.proto.site.SiteRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reports on the links to the peers of shared prefixes. Only the leader has links, so the other members ask it. Any thread
 * may call, and no method blocks.
 */
public class ShareLinkReporter {
    private static final String SHARE_LINKS = "share-links";
    private static final String SHARE_MOVED = "share-moved";
    private static final Duration RESPONSE = Duration.ofSeconds(1);

    private final LocalMember member;
    private final ShareLinkSupervisor links;

    public ShareLinkReporter(LocalMember member, ShareLinkSupervisor links) {
        this.member = member;
        this.links = links;
    }

    /** Starts to respond to the other members. */
    public void start() {
        member.messenger().handle(SHARE_LINKS, (from, prefix) -> {
            ShareStatus status =
                    ShareStatus.newBuilder().addAllLinks(links.status(prefix)).build();
            return CompletableFuture.completedFuture(status.toByteString());
        });
        member.messenger().handle(SHARE_MOVED, (from, request) -> {
            links.onAnnounced(LocalMember.parse(PullRequest.parser(), request));
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        });
    }

    /** Returns a line for the operator if this site and a peer differ in protection. Only the leader knows. */
    public Optional<String> exposure(Protection own) {
        List<PeerLink> all = member.state().shares().stream()
                .flatMap(share -> links.status(share.getPrefix()).stream())
                .toList();
        return PeerProtectionRules.exposure(own, all);
    }

    /** Fails if this site, without auth, would expose keys that a peer protects. */
    public CompletableFuture<?> requireMayDisableAuth() {
        return CompletableFuture.allOf(member.state().shares().stream()
                .map(share -> ofLeader(share.getPrefix()).thenAccept(PeerProtectionRules::requireMayDisableAuth))
                .toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Forwards a peer's pull to this site's leader, because the peer may have new addresses. If the message is lost,
     * the next pull repeats it.
     */
    public void announce(PullRequest request) {
        RaftLeadership leadership = member.leadership();
        if (leadership.self()) {
            links.onAnnounced(request);
        } else if (leadership.isKnown()) {
            member.messenger().call(leadership.leaderId(), SHARE_MOVED, request.toByteString(), RESPONSE);
        }
    }

    /**
     * Returns the links of a prefix as this site's leader sees them, since the leader pulls the peers' rows. The future
     * completes within about a second. It may fail, or lack some peers, if the leader does not answer.
     */
    public CompletableFuture<List<PeerLink>> ofLeader(ByteString prefix) {
        if (member.state().site().getRole() != SiteRecord.Role.LEADS) {
            return CompletableFuture.completedFuture(links.status(prefix).stream()
                    .map(link -> PeerLink.newBuilder()
                            .setSite(link.getSite())
                            .setIdle(true)
                            .build())
                    .toList());
        }
        RaftLeadership leadership = member.leadership();
        if (leadership.self()) {
            return CompletableFuture.completedFuture(links.status(prefix));
        }
        if (!leadership.isKnown()) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.NO_LEADER));
        }
        return links.askElsewhere(() -> member.messenger()
                .call(leadership.leaderId(), SHARE_LINKS, prefix, RESPONSE)
                .thenApply(response ->
                        LocalMember.parse(ShareStatus.parser(), response).getLinksList()));
    }
}
