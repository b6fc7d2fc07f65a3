package io.lockstep.node.serve.members;

import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.serve.propose.Proposer;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.log.UpdateMember;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates this member's peer URLs in the replicated member list. It does so only in the two cases that need no decision
 * by an operator:
 *
 * <ul>
 *   <li>After a bootstrap, a restore or the replacement of a lost member, the list contains only the member's main URL.
 *       The member then adds its other URLs.
 *   <li>A member that was allowed to run without TLS now runs with TLS. The member then changes its URLs to https,
 *       which ends its exemption from TLS.
 * </ul>
 *
 * <p>Any other difference between the node's settings and the list is left unchanged, because an operator may have
 * updated the list after the settings were written.
 */
public final class PeerUrlPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(PeerUrlPublisher.class);
    private static final long TRY_SECONDS = 5;
    private static final long PAUSE_MILLIS = 500;

    private final NodeConfig config;
    private final long memberId;
    private final Supplier<ClusterFeatureLevel> cluster;

    public PeerUrlPublisher(NodeConfig config, long memberId, Supplier<ClusterFeatureLevel> cluster) {
        this.config = config;
        this.memberId = memberId;
        this.cluster = cluster;
    }

    /**
     * Publishes the URLs, and retries until the member list is complete or the clock's executor stops. Call this once
     * this member has caught up.
     */
    public void publish(Proposer proposer, ScheduledExecutorService clock) {
        cluster.get().members().stream()
                .filter(member -> member.getMemberId() == memberId)
                .findAny()
                .flatMap(this::completed)
                .ifPresent(urls -> {
                    UpdateMember.Builder update = UpdateMember.newBuilder()
                            .setMemberId(memberId)
                            .addAllPeerUrls(urls)
                            .setMoves(true);
                    proposer.propose(
                                    Command.newBuilder().setByCluster(true).setUpdateMember(update),
                                    System.nanoTime() + TimeUnit.SECONDS.toNanos(TRY_SECONDS))
                            .whenComplete((result, failure) -> {
                                if (failure != null) {
                                    clock.schedule(() -> publish(proposer, clock), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                                } else if (result.rejection() != null) {
                                    LOG.warn(
                                            "the cluster rejected the peer URLs {} of this member: {}",
                                            urls,
                                            result.rejection().text());
                                }
                            });
                });
    }

    /** Returns the URLs that the member should have in the list, or empty if the list needs no change. */
    Optional<List<String>> completed(MemberRecord listed) {
        List<String> own = config.ports().peerUrlsOf(config.advertisePeerUrl()).stream()
                .map(HostPort::url)
                .toList();
        if (listed.getAwaitsTls() && config.listenPeerUrl().tls()) {
            // With a single listener, the listed address is known to work, whereas the advertised one may be only a
            // default.
            boolean hasOneListener = config.ports().morePeerUrls().isEmpty()
                    && listed.getPeerUrls(0)
                            .endsWith(":" + config.advertisePeerUrl().port());
            return Optional.of(
                            hasOneListener
                                    ? listed.getPeerUrlsList().stream()
                                            .map(url -> url.replaceFirst("^http:", "https:"))
                                            .toList()
                                    : own.stream()
                                            .filter(url -> url.startsWith("https:"))
                                            .toList())
                    .filter(urls -> !urls.isEmpty()
                            && (hasOneListener || !config.advertisePeerUrl().isAnyAddress()));
        }

        boolean wasNeverUpdated = listed.getRaftAddress().isEmpty() && listed.getPeerUrlsCount() == 1;
        return Optional.of(own)
                .filter(urls -> wasNeverUpdated && urls.size() > 1 && urls.contains(listed.getPeerUrls(0)));
    }
}
