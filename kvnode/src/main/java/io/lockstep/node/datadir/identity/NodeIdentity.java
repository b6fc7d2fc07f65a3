package io.lockstep.node.datadir.identity;

import com.google.common.base.Joiner;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.raft.GroupMembers;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerRoute;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.node.raft.bootstrap.JoinProcedure;
import io.lockstep.node.raft.log.StartupLogChecks;
import io.lockstep.node.state.apply.MembershipQuorumChecks;
import io.lockstep.node.state.apply.OfflineStateSummary;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.peer.JoinReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster and the member that this node belongs to. They come from the data directory; the settings are used only
 * while it is empty (see {@link FirstStartIdentity}).
 *
 * @param address the address that names this member in Raft
 * @param firstMembers the member list with which an empty state is initialised
 */
public record NodeIdentity(long clusterId, long memberId, PeerAddress address, List<MemberRecord> firstMembers) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeIdentity.class);

    public NodeIdentity {
        firstMembers = List.copyOf(firstMembers);
    }

    /**
     * Determines this node's identity. May block to ask the members of a running cluster.
     *
     * @param tls for the connections to those members; empty if the peer port has no TLS
     * @param isLost whether the node knows that its cluster runs without it, so that it must not bootstrap one
     */
    public static NodeIdentity of(NodeConfig config, Optional<PeerTls> tls, boolean isLost)
            throws IOException, RaftStartException {
        Path directory = config.dataDirectory();
        PeerReachabilityCheck.warning(config).ifPresent(LOG::warn);
        SingleMemberRebootstrap alone = new SingleMemberRebootstrap(config);
        alone.resume();
        Optional<OfflineStateSummary> state = OfflineStateSummary.in(DataDirEntry.STATE.in(directory));
        if (!DataDirIdentity.hasParticipated(directory)
                && !new DataDirState(directory).isRestored()
                && state.map(OfflineStateSummary::isEmpty).orElse(true)) {
            return FirstStartIdentity.of(config, tls, isLost);
        }
        Optional<NodeIdentity> forced = alone.forceIfAsked(tls);
        if (forced.isPresent()) {
            return forced.get();
        }
        if (state.isEmpty()) {
            return withoutState(config);
        }
        NodeIdentity stored = stored(config, state.get());
        NodeIdentity identity = alone.moveIfAsked(stored).orElseGet(() -> stored.comparedWith(config));
        boolean isAlone = identity.firstMembers.size() == 1
                && identity.firstMembers.get(0).getMemberId() == identity.memberId;
        if (isAlone && config.initialCluster().size() > 1) {
            LOG.warn(
                    "--initial-cluster is ignored: according to its data directory, this member is a cluster of one."
                            + " Others join it after \"kv member add\". If this node should join another cluster"
                            + " instead, stop it, move {} away, and start it with --initial-cluster-state existing",
                    directory);
        }
        return identity;
    }

    private static NodeIdentity stored(NodeConfig config, OfflineStateSummary state)
            throws IOException, RaftStartException {
        Optional<DataDirIdentity.Owner> owner = DataDirIdentity.owner(config.dataDirectory());
        if (owner.isEmpty()) {
            return of(state.clusterId(), RestoreMarkerFile.member(config, state.members()), state.members());
        }
        // A member that has just joined may not be in its own state's member list yet.
        List<MemberRecord> welcomed = JoinProcedure.storedReply(config.dataDirectory())
                .map(welcome -> of(welcome).firstMembers())
                .orElse(List.of());
        long memberId = owner.get().memberId();
        PeerAddress address = Stream.concat(state.members().stream(), welcomed.stream())
                .filter(member -> member.getMemberId() == memberId)
                .findFirst()
                .map(NodeIdentity::address)
                // A removed member is not in the member list, so it gets a placeholder address. Its peers will notify
                // it that it was removed.
                .orElseGet(
                        () -> new PeerAddress("removed.invalid", 1, owner.get().incarnation()));
        return new NodeIdentity(owner.get().clusterId(), memberId, address, state.members());
    }

    /**
     * Returns the identity of a node whose state is empty or lost. The log can rebuild a lost state, but only from the
     * member list with which that state began.
     */
    private static NodeIdentity withoutState(NodeConfig config) throws IOException, RaftStartException {
        Path directory = config.dataDirectory();
        Optional<DataDirIdentity.Owner> owner = DataDirIdentity.owner(directory);
        return JoinProcedure.storedReply(directory)
                .map(NodeIdentity::of)
                .or(() -> Optional.of(config)
                        .filter(settings ->
                                settings.initialCluster().containsKey(FirstStartIdentity.bootstrapName(settings)))
                        .map(FirstStartIdentity::bootstrapIdentity))
                .filter(first -> owner.equals(Optional.of(first.owner())))
                .filter(first -> !new DataDirState(directory).isRestored())
                .orElseThrow(() -> RaftStartException.permanent("the data directory " + directory + " has lost "
                        + DataDirEntry.STATE.in(directory) + ": put it back. " + StartupLogChecks.RESTORE));
    }

    static NodeIdentity of(long clusterId, MemberRecord self, List<MemberRecord> members) {
        return new NodeIdentity(clusterId, self.getMemberId(), address(self), members);
    }

    static NodeIdentity of(JoinReply welcome) {
        List<MemberRecord> members = welcome.getMembersList().stream()
                .map(member -> MemberRecord.newBuilder()
                        .setMemberId(member.getMemberId())
                        .addPeerUrls(member.getPeerUrl())
                        .addAllPeerUrls(member.getMorePeerUrlsList())
                        .setRaftAddress(member.getRaftAddress())
                        .setIncarnation(member.getIncarnation())
                        .setLearner(member.getLearner())
                        .build())
                .toList();
        MemberRecord self = members.stream()
                .filter(member -> member.getMemberId() == welcome.getMemberId())
                .findAny()
                .orElseThrow();
        return of(welcome.getClusterId(), self, members);
    }

    DataDirIdentity.Owner owner() {
        return new DataDirIdentity.Owner(clusterId, memberId, address.incarnation());
    }

    /**
     * Logs a warning if the settings contradict the data directory.
     *
     * @throws ConfigException if the settings belong to another member of this cluster
     */
    private NodeIdentity comparedWith(NodeConfig config) {
        HostPort advertised = config.advertisePeerUrl();
        MemberRecord self = firstMembers.stream()
                .filter(member -> member.getMemberId() == memberId)
                .findAny()
                .orElse(null);
        if (self == null || advertised.isAnyAddress() || isAt(self, config)) {
            return this;
        }
        String listed = String.join(",", self.getPeerUrlsList());
        // The names decide. The other member may have moved away while this one was down. A member that was killed soon
        // after its first start has not stored its own name yet.
        boolean hasOtherName = !self.getName().isEmpty() && !self.getName().equals(config.name());
        if (firstMembers.stream()
                .anyMatch(
                        other -> isAt(other, config) && (hasOtherName || FirstStartIdentity.isNamed(other, config)))) {
            throw new ConfigException(
                    "--initial-advertise-peer-urls: \"" + advertised + "\" is another member's address;"
                            + " the data directory " + config.dataDirectory() + " is that of the member at "
                            + listed.replaceAll("https?://", "")
                            + ": correct the address or --data-dir");
        }
        LOG.warn(
                "this node advertises {}, but its data directory lists it at {}, so it takes no part in the cluster until"
                        + " a member reaches it. {}",
                advertised,
                listed,
                adviceIfUnlisted(config));
        return this;
    }

    /** Says what to do about a node that advertises an address that the member list lacks. */
    public String adviceIfUnlisted(NodeConfig config) {
        return "If the member has moved, run \"kv member update " + Long.toHexString(memberId) + " --peer-urls "
                + Joiner.on(',').join(config.ports().peerUrlsOf(config.advertisePeerUrl()))
                + "\". If it has not, correct --initial-advertise-peer-urls. If this node runs on a copy of its data, stop it";
    }

    /**
     * Returns the addresses that this node announces to its peers. An address on loopback is left out, unless the cluster is local too. It
     * is then only a default, and would lead the peers to themselves.
     */
    public List<PeerAddress> advertised(NodeConfig config) {
        boolean isLocal = PeerReachabilityCheck.isLoopback(new HostPort(address.host(), address.port(), false));
        return config.ports().peerUrlsOf(config.advertisePeerUrl()).stream()
                .filter(url -> !url.isAnyAddress() && !url.host().contains("%"))
                .filter(url -> isLocal || !PeerReachabilityCheck.isLoopback(url))
                .map(url -> address(url, address.incarnation()))
                .toList();
    }

    /** Whether the member has one of the peer addresses that this node advertises, with either scheme. */
    static boolean isAt(MemberRecord member, NodeConfig config) {
        List<String> advertised = config.ports().peerUrlsOf(config.advertisePeerUrl()).stream()
                .map(HostPort::authority)
                .toList();
        return routeTo(member).addresses().stream().anyMatch(listed -> advertised.contains(listed.hostPort()));
    }

    public static PeerAddress address(HostPort url, int incarnation) {
        return new PeerAddress(url.host(), url.port(), incarnation);
    }

    /** Returns the address that names a member in Raft. It is only a name, so it need not be one that can be dialled. */
    public static PeerAddress address(MemberRecord member) {
        try {
            return PeerAddress.parse(MembershipQuorumChecks.raftAddress(member), member.getIncarnation());
        } catch (IllegalArgumentException invalid) {
            return nowhere(member);
        }
    }

    /** A member without a valid URL is unreachable, until it advertises an address or an operator updates it. */
    static PeerRoute routeTo(MemberRecord member) {
        List<PeerAddress> valid = member.getPeerUrlsList().stream()
                .flatMap(url -> HostPort.tryParse(url).stream())
                .filter(url -> PeerAddress.isValidHost(url.host()))
                .map(url -> address(url, member.getIncarnation()))
                .toList();
        return new PeerRoute(valid.isEmpty() ? List.of(nowhere(member)) : valid, member.getAwaitsTls());
    }

    private static PeerAddress nowhere(MemberRecord member) {
        return new PeerAddress(
                "member-" + Long.toHexString(member.getMemberId()) + ".invalid", 1, member.getIncarnation());
    }

    public static GroupMembers group(List<MemberRecord> list, Set<Long> gone) {
        return new GroupMembers(
                list.stream()
                        .map(member -> new PeerMember(member.getMemberId(), address(member)))
                        .toList(),
                gone,
                list.stream().collect(Collectors.toMap(MemberRecord::getMemberId, NodeIdentity::routeTo)));
    }
}
