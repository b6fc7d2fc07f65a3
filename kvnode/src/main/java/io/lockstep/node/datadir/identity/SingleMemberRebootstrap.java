package io.lockstep.node.datadir.identity;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.base.version.Version;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.directory.DataDirectory;
import io.lockstep.node.datadir.directory.OfflineMemberState;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.node.state.apply.OfflineStateSummary;
import io.lockstep.node.state.apply.RevisionJump;
import io.lockstep.node.state.apply.StateRestorer;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.PosixFiles;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a member a new Raft log in which it is the only member, before the node starts. This is needed for
 * {@code --force-new-cluster}, and for a single-member cluster whose peer address has changed, because Raft's log names
 * the members by their addresses. The cluster id stays the same, because standbys, sessions and tokens name a site by
 * it.
 *
 * <p><b>Crash safety.</b> The new state is built next to the old one, from the old state and the whole log. One rename,
 * to {@code NEXT}, commits the change. Before it, nothing has changed. After it, each start {@linkplain #resume
 * resumes} the work until {@code NEXT} is gone.
 *
 * <p><b>Members that return.</b> A forced member gets a new id, so nothing that is addressed to the old member reaches
 * it. All former members count as removed, so they stop when they contact any member of the cluster.
 *
 * <p><b>A flag that stays in the settings</b> would remove the new members at the next restart. So a forced start
 * leaves the file {@code FORCED}, and while that file exists the flag has no effect. A start without the flag deletes
 * the file.
 *
 * <p><b>A flag that was refused</b> would act at the first restart at which the other members happen to be away. So the
 * same file keeps the reason, and the refusal is repeated for as long as it exists.
 */
final class SingleMemberRebootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(SingleMemberRebootstrap.class);

    private final NodeConfig config;
    private final Path directory;

    SingleMemberRebootstrap(NodeConfig config) {
        this.config = config;
        this.directory = config.dataDirectory();
    }

    /**
     * Completes a change that was committed before a crash, and discards one that was not. Every step may be repeated.
     */
    void resume() throws IOException {
        DurableFiles.delete(DataDirEntry.NEXT.unfinishedIn(directory));
        Optional<Path> decided = DataDirectory.decidedState(directory);
        if (decided.isEmpty()) {
            return;
        }
        Path state = DataDirEntry.STATE.in(directory);
        if (!decided.get().equals(state)) {
            DurableFiles.delete(state);
            rename(decided.get(), state);
        }
        OfflineStateSummary made =
                OfflineStateSummary.in(state).orElseThrow(() -> new IOException(state + " holds no state"));
        DataDirIdentity.Owner owner = new DataDirIdentity.Owner(
                made.clusterId(), made.members().get(0).getMemberId(), 0);
        DataDirIdentity.bootstrapAlone(directory, owner, Version.TEXT);
        RestoreMarkerFile.write(directory, "its own log");
        Path formerPeers = DataDirEntry.FORCED.in(DataDirEntry.NEXT.in(directory));
        if (Files.exists(formerPeers)) {
            DataDirIdentity.recordForcedCluster(directory, Files.readAllBytes(formerPeers));
            DurableFiles.write(DataDirEntry.FORCED.in(directory), new byte[0]);
        }
        // Remove the directory NEXT by a rename, which is atomic and durable. If NEXT reappeared after a power cut, the
        // next start would delete the new log.
        rename(DataDirEntry.NEXT.in(directory), DataDirEntry.NEXT.unfinishedIn(directory));
        DurableFiles.delete(DataDirEntry.NEXT.unfinishedIn(directory));
    }

    /**
     * Applies {@code --force-new-cluster} and returns the new identity. Empty if the flag is not set or was already
     * applied.
     */
    Optional<NodeIdentity> forceIfAsked(Optional<PeerTls> tls) throws IOException, RaftStartException {
        Path marker = DataDirEntry.FORCED.in(directory);
        if (!config.recovery().forceNewCluster()) {
            Files.deleteIfExists(marker);
            return Optional.empty();
        }
        if (Files.exists(marker) && Files.size(marker) > 0) {
            throw RaftStartException.permanent("--force-new-cluster was refused at an earlier start, since "
                    + Files.readString(marker) + ". Start without it, or delete " + marker + " to try it again");
        }
        if (Files.exists(marker)) {
            LOG.warn(
                    "--force-new-cluster has already been applied and is ignored: remove it from the settings. To force a new"
                            + " cluster once more, delete {} and restart",
                    marker);
            return Optional.empty();
        }
        try (OfflineMemberState old = OfflineMemberState.replay(directory, scratch())) {
            Optional<String> objection = new ForceNewClusterChecks(config, old).refusalReason(tls);
            if (objection.isPresent()) {
                DurableFiles.write(marker, objection.get().getBytes(StandardCharsets.UTF_8));
                throw RaftStartException.permanent("--force-new-cluster is refused, since " + objection.get()
                        + ". The refusal stands until a start without the flag, or until you delete " + marker);
            }
            DataDirIdentity.refusal(directory)
                    .ifPresent(why -> LOG.warn(
                            "--force-new-cluster: keep the other members' directories, since they may have writes"
                                    + " that this one lacks. It had stopped because {}",
                            why));
            MemberRecord self = MemberRecord.newBuilder()
                    .setMemberId(DataDirIdentity.newNonce())
                    .addPeerUrls(forcedUrl(old))
                    .build();
            decide(old, self, StateRestorer.Cause.FORCED);
            LOG.warn(
                    "--force-new-cluster: this member continues alone with everything in {}, up to revision {}. Remove the"
                            + " setting, and add the other members again",
                    old.hasLog() ? "its log" : "its state (it has no log)",
                    old.revision());
        }
        return Optional.of(finish());
    }

    private String forcedUrl(OfflineMemberState old) {
        return advertised()
                .or(() -> old.members().stream()
                        .filter(member -> member.getMemberId() == old.memberId())
                        .map(member -> member.getPeerUrls(0))
                        .findAny())
                .orElseThrow(() -> new ConfigException("--initial-advertise-peer-urls: \"" + config.advertisePeerUrl()
                        + "\" must be a host name or an address that other members can reach"));
    }

    /** The advertised peer URL, or empty if others can't connect to it, as with 0.0.0.0. */
    private Optional<String> advertised() {
        try {
            NodeIdentity.address(config.advertisePeerUrl(), 0);
            return Optional.of(config.advertisePeerUrl().url());
        } catch (IllegalArgumentException unreachable) {
            return Optional.empty();
        }
    }

    /**
     * Moves a single-member cluster to the peer address in its settings, and returns the new identity. Empty if nothing
     * moved.
     *
     * @throws ConfigException if the settings are those of a larger cluster, to which this member does not belong
     */
    Optional<NodeIdentity> moveIfAsked(NodeIdentity stored) throws IOException, RaftStartException {
        Optional<String> url = advertised();
        boolean moves = url.isPresent()
                && hasMoved(stored.firstMembers(), stored)
                && !isDefaultNextTo(NodeIdentity.routeTo(stored.firstMembers().get(0))
                        .addresses()
                        .get(0));
        // A member that was restored or recovered alone at this address is meant to get its peers back later.
        if (stored.firstMembers().size() == 1 && (moves || !new DataDirState(directory).isRestored())) {
            refuseSettingsOfAnotherCluster();
        }
        if (!moves) {
            return Optional.empty();
        }
        try (OfflineMemberState old = OfflineMemberState.replay(directory, scratch())) {
            // Check again with the log applied: it may add a member that the state on disk does not list yet.
            if (!hasMoved(old.members(), stored)) {
                return Optional.empty();
            }
            if (!old.hasLog()) {
                return Optional.empty(); // a later check refuses the start and reports the missing log
            }
            MemberRecord self = old.members().get(0).toBuilder()
                    .clearPeerUrls()
                    .addPeerUrls(url.get())
                    .clearRaftAddress()
                    .clearAwaitsTls()
                    .clearIncarnation()
                    .clearClaimedBy()
                    .build();
            decide(old, self, StateRestorer.Cause.MOVED);
            LOG.warn(
                    "this cluster of one moves from {} to {}",
                    NodeIdentity.routeTo(old.members().get(0))
                            .addresses()
                            .get(0)
                            .hostPort(),
                    url.get());
        }
        return Optional.of(finish());
    }

    /**
     * Refuses settings that list other members if this cluster has never had any. Each of the listed nodes could
     * otherwise serve a cluster of its own, to clients that take them for one.
     */
    private void refuseSettingsOfAnotherCluster() throws IOException {
        if (config.initialCluster().size() < 2) {
            return;
        }
        try (OfflineMemberState old = OfflineMemberState.replay(directory, scratch())) {
            if (old.hasLog() && old.wasAlwaysAlone()) {
                throw new ConfigException("--initial-cluster lists "
                        + config.initialCluster().size() + " members, but \"" + directory
                        + "\" holds a separate cluster of one: move the directory's contents away to join the others,"
                        + " or list only this member to keep its data");
            }
        }
    }

    /** Settings that still have the address from before a {@code member update} don't undo that update. */
    private boolean hasMoved(List<MemberRecord> members, NodeIdentity stored) {
        return members.size() == 1
                && members.get(0).getMemberId() == stored.memberId()
                && !NodeIdentity.isAt(members.get(0), config)
                && !stored.address().hostPort().equals(config.advertisePeerUrl().authority());
    }

    /**
     * Whether the advertised peer address is only the default value, while the node still listens on the stored
     * address. Users of etcd often drop the "initial" settings after the first start. That must not move a member to a
     * loopback address, where nobody can join it.
     */
    private boolean isDefaultNextTo(PeerAddress stored) {
        HostPort listen = config.listenPeerUrl();
        HostPort advertised = config.advertisePeerUrl();
        if (listen.isAnyAddress()) {
            return advertised.host().equals("localhost") && listen.port() == stored.port();
        }
        return advertised.equals(listen)
                && config.ports().morePeerUrls().stream()
                        .anyMatch(url -> url.authority().equals(stored.hostPort()));
    }

    private Path scratch() throws IOException {
        DataDirectory.create(DataDirEntry.NEXT.unfinishedIn(directory));
        return DataDirEntry.NEXT.unfinishedIn(directory);
    }

    private void decide(OfflineMemberState old, MemberRecord self, StateRestorer.Cause cause) throws IOException {
        Path next = Files.createDirectory(DataDirEntry.NEXT.in(DataDirEntry.NEXT.unfinishedIn(directory)));
        DataDirectory.create(DataDirEntry.STATE.in(next));
        long skipped = cause == StateRestorer.Cause.FORCED
                ? new RevisionJump(old.site(), old.revision(), System.currentTimeMillis()).ofRecovery() - old.revision()
                : 0;
        StateRestorer.make(
                DataDirEntry.STATE.in(next),
                old::copyInto,
                StateRestorer.Changes.alone(old.clusterId(), self, cause).skipping(skipped));
        if (cause == StateRestorer.Cause.FORCED) {
            String formerPeers = new ForceNewClusterChecks(config, old)
                    .others().stream().map(peer -> peer.hostPort() + "\n").collect(Collectors.joining());
            DurableFiles.write(DataDirEntry.FORCED.in(next), formerPeers.getBytes(StandardCharsets.UTF_8));
        }
        PosixFiles.sync(next);
        rename(next, DataDirEntry.NEXT.in(directory));
    }

    private NodeIdentity finish() throws IOException {
        resume();
        OfflineStateSummary made =
                OfflineStateSummary.in(DataDirEntry.STATE.in(directory)).orElseThrow();
        return NodeIdentity.of(made.clusterId(), made.members().get(0), made.members());
    }

    private void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        PosixFiles.sync(directory);
    }
}
