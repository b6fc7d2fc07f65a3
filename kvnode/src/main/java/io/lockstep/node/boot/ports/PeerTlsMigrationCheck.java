package io.lockstep.node.boot.ports;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.node.state.apply.OfflineStateSummary;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks the first phase of moving a cluster's peer URLs from http to https. In this phase a member has peer
 * certificates, still listens on an http:// URL, and talks to its peers with or without TLS. That is allowed only if
 * the cluster knows the member by an http:// URL. For any other member, these settings are a mistake that would leave
 * the port unprotected.
 */
public final class PeerTlsMigrationCheck {
    private PeerTlsMigrationCheck() {}

    public static boolean isUnderWay(NodeConfig config) {
        return config.peerTls().isPresent() && !config.listenPeerUrl().tls();
    }

    /** @throws ConfigException if the settings ask for this phase, and the member is new or has TLS already */
    public static void check(NodeConfig config) throws IOException, RaftStartException {
        if (isUnderWay(config) && !isKnownWithoutTls(config.dataDirectory())) {
            throw new ConfigException("--listen-peer-urls: \"" + config.listenPeerUrl()
                    + "\" must be https:// as peer certificates are given. To run without TLS, remove those too");
        }
    }

    private static boolean isKnownWithoutTls(Path directory) throws IOException, RaftStartException {
        if (!DataDirIdentity.hasParticipated(directory)) {
            return false;
        }
        long self = DataDirIdentity.owner(directory)
                .map(DataDirIdentity.Owner::memberId)
                .orElse(0L);
        List<MemberRecord> members = OfflineStateSummary.in(DataDirEntry.STATE.in(directory))
                .map(OfflineStateSummary::members)
                .orElse(List.of());
        return members.stream()
                .anyMatch(member ->
                        member.getMemberId() == self && member.getPeerUrls(0).startsWith("http:"));
    }
}
