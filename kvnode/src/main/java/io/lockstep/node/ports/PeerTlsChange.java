package io.lockstep.node.ports;

import io.lockstep.node.apply.StoredState;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.directory.DataDirectory;
import io.lockstep.node.raft.Identity;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The first step of a change from http to https: a member has peer certificates and still listens on an http:// URL. It
 * then talks to its peers with or without TLS. Only a member that its cluster knows by an http:// URL may do so; for
 * any other, these settings are a mistake that would leave the port open.
 */
public final class PeerTlsChange {
    private PeerTlsChange() {}

    public static boolean isUnderWay(NodeConfig config) {
        return config.peerTls().isPresent() && !config.listenPeerUrl().tls();
    }

    /** @throws ConfigException if the settings ask for this step, and the member is new or has TLS already */
    public static void check(NodeConfig config) throws IOException, RaftStartException {
        if (isUnderWay(config) && !isKnownWithoutTls(config.dataDirectory())) {
            throw new ConfigException("--listen-peer-urls: \"" + config.listenPeerUrl()
                    + "\" must be https:// as peer certificates are given");
        }
    }

    private static boolean isKnownWithoutTls(Path directory) throws IOException, RaftStartException {
        if (!Identity.hasTakenPart(directory)) {
            return false;
        }
        long self = Identity.owner(directory).map(Identity.Owner::memberId).orElse(0L);
        List<MemberRecord> members = StoredState.in(directory.resolve(DataDirectory.STATE))
                .map(StoredState::members)
                .orElse(List.of());
        return members.stream()
                .anyMatch(member -> member.getMemberId() == self
                        && !HostPort.parse("peer-urls", member.getPeerUrls(0)).tls());
    }
}
