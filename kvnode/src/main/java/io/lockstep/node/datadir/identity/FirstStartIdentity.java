package io.lockstep.node.datadir.identity;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.version.Version;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.Founding;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.bootstrap.ClusterProber;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.node.raft.bootstrap.JoinProcedure;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.apply.OfflineStateSummary;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The identity of a node whose data directory is empty. A member that bootstraps a cluster computes its identity from
 * its settings. A member that joins a running cluster learns its identity from the other members.
 *
 * <p>A directory also counts as empty if an earlier start has written to it, but never took part in a cluster. So a
 * first start with wrong settings can be repeated with the right ones.
 */
public final class FirstStartIdentity {
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(30);

    private FirstStartIdentity() {}

    static NodeIdentity of(NodeConfig config, Optional<PeerTls> tls, boolean isLost)
            throws IOException, RaftStartException {
        Path directory = config.dataDirectory();
        if (config.recovery().forceNewCluster()) {
            throw new ConfigException("--force-new-cluster needs a member's data, and \"" + directory
                    + "\" has none: check --data-dir, or start without --force-new-cluster");
        }
        Optional<JoinReply> welcome = JoinProcedure.storedReply(directory);
        NodeIdentity identity =
                welcome.isPresent() ? NodeIdentity.of(welcome.get()) : fromSettings(config, tls, isLost);
        RejoinMarkerFile.delete(directory);
        OfflineStateSummary.delete(DataDirEntry.STATE.in(directory));
        if (DataDirIdentity.owner(directory)
                .filter(owner -> !owner.equals(identity.owner()))
                .isPresent()) {
            DataDirIdentity.release(directory);
        }
        return identity;
    }

    private static NodeIdentity fromSettings(NodeConfig config, Optional<PeerTls> tls, boolean isLost)
            throws IOException, RaftStartException {
        Optional<RejoinMarkerFile> rejoin = RejoinMarkerFile.in(config.dataDirectory());
        boolean replace = config.recovery().replaceLostMembers();
        Map<String, HostPort> cluster = new HashMap<>(config.initialCluster());
        HostPort first = cluster.get(config.name());
        if (first != null && (replace || rejoin.isPresent())) {
            // The lost member may have moved, even to another member's first address. That member may have taken this
            // one's in turn, so it is sought there.
            cluster.replaceAll((name, url) -> url.equals(config.advertisePeerUrl()) ? first : url);
            cluster.put(config.name(), config.advertisePeerUrl());
        }
        Founding.check(config.name(), config.advertisePeerUrl(), cluster);
        Stream<HostPort> marked = rejoin.stream()
                .flatMap(marker -> marker.peerUrls().stream())
                .flatMap(url -> HostPort.tryParse(url).stream());
        List<PeerAddress> others = Stream.concat(marked, cluster.values().stream())
                .distinct()
                .filter(url -> !url.equals(config.advertisePeerUrl()))
                .flatMap(url -> config.ports().peerUrlsOf(url).stream())
                .map(url -> NodeIdentity.address(url, 0))
                .toList();
        if (config.newCluster()
                && !isLost
                && rejoin.isEmpty()
                && !(replace && new ClusterProber(others, tls).runsWithout(config.dataDirectory()))) {
            Founding.check(config.name(), config.advertisePeerUrl(), config.initialCluster());
            return bootstrapIdentity(config);
        }
        JoinRequest request = JoinRequest.newBuilder()
                .setPeerUrl(config.advertisePeerUrl().url())
                .setMaxFeatureLevel(FeatureLevel.SUPPORTED)
                .setProductVersion(Version.TEXT)
                .setReplace(replace)
                .setName(config.name())
                .build();
        return NodeIdentity.of(JoinProcedure.join(
                config.dataDirectory(), new JoinProcedure.Joiner(request, others, tls), JOIN_TIMEOUT));
    }

    /** Whether the member has this node's name. If its name is not stored yet, the id of an initial member shows it. */
    static boolean isNamed(MemberRecord member, NodeConfig config) {
        if (!member.getName().isEmpty()) {
            return member.getName().equals(config.name());
        }
        return Founding.of(config.initialCluster(), config.clusterToken()).members().stream()
                .anyMatch(founder -> founder.memberId() == member.getMemberId()
                        && founder.name().equals(bootstrapName(config)));
    }

    static String bootstrapName(NodeConfig config) {
        return Founding.nameIn(config.initialCluster(), config.name(), config.advertisePeerUrl());
    }

    static NodeIdentity bootstrapIdentity(NodeConfig config) {
        Founding bootstrap = Founding.of(config.initialCluster(), config.clusterToken());
        Founding.Founder self = bootstrap.member(bootstrapName(config));
        return new NodeIdentity(
                bootstrap.clusterId(), self.memberId(), NodeIdentity.address(self.peerUrl(), 0), recordsOf(bootstrap));
    }

    /** The member list with which a new cluster starts. */
    public static List<MemberRecord> recordsOf(Founding bootstrap) {
        return bootstrap.members().stream()
                .map(member -> MemberRecord.newBuilder()
                        .setMemberId(member.memberId())
                        .addPeerUrls(member.peerUrl().url())
                        .build())
                .toList();
    }
}
