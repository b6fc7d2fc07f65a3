package io.lockstep.node.datadir.identity;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.version.ReleaseNumber;
import io.lockstep.node.base.version.Version;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.bootstrap.ClusterProber;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.apply.OfflineStateSummary;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Refuses a rolling upgrade of a cluster whose feature level is below the floor.
 *
 * <p><b>Problem.</b> This release converts such data for good, and its members refuse peers of a release that lacks the
 * floor. A cluster that is upgraded member by member could lose its majority half way, with no way back.
 *
 * <p><b>Rule.</b> Before a member converts anything, it asks the other members for their releases. If one with an older
 * release responds, the upgrade is a rolling one, and the member does not start. If all are silent or upgraded, the
 * operator has stopped the cluster, and the member starts. A dead member therefore blocks nothing.
 *
 * <p><b>Why a wrong guess is safe.</b> An older member may be running, but unreachable at that moment. If it lacks the
 * floor, the handshake keeps the two apart, like a partition, and says what to do. Otherwise both execute the same log.
 */
public final class RollingUpgradeCheck {
    private RollingUpgradeCheck() {}

    /**
     * Blocks while it asks the other members. It changes nothing in the data directory.
     *
     * @param tls for the connections to those members; empty if the peer port has no TLS
     * @throws RaftStartException not a final one, since the start succeeds once the other members have stopped
     */
    public static void check(NodeConfig config, Optional<PeerTls> tls) throws IOException, RaftStartException {
        Path directory = config.dataDirectory();
        OfflineStateSummary state = OfflineStateSummary.ifBelowFloor(DataDirEntry.STATE.in(directory))
                .orElse(null);
        if (state == null || (state.isEmpty() && !DataDirIdentity.hasParticipated(directory))) {
            return;
        }
        long self = DataDirIdentity.owner(directory)
                .map(DataDirIdentity.Owner::memberId)
                .orElse(0L);
        List<PeerAddress> others = state.members().stream()
                .filter(member -> member.getMemberId() != self)
                .flatMap(member -> NodeIdentity.routeTo(member).addresses().stream())
                .toList();
        Optional<PeerAddress> older = new ClusterProber(others, tls).withOlderRelease();
        if (older.isPresent()) {
            throw new RaftStartException("a rolling upgrade needs feature level " + FeatureLevel.FLOOR + ", but "
                    + directory + " has a lower one, and the member at "
                    + older.get().hostPort()
                    + " still runs an older release. Nothing was changed. Start this member with its old release."
                    + " Once all members run " + ReleaseNumber.PREVIOUS
                    + " and are ready, run \"kv upgrade finish\" with"
                    + " the kv of that release, unless that is done, and upgrade again."
                    + " Or accept an outage: stop all members, and then start them with "
                    + Version.TEXT);
        }
    }
}
