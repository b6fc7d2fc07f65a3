package io.lockstep.node.raft.transport;

import com.google.common.collect.Iterables;
import io.lockstep.node.base.version.ReleaseNumber;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerRoute;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.proto.peer.Hello;
import io.lockstep.proto.peer.HelloReply;
import io.lockstep.proto.peer.JoinRequest;
import io.lockstep.proto.peer.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Builds and checks the first frames of every stream between peers. These frames identify the sending member, the
 * receiving member, the cluster and the version of the peer protocol.
 */
final class Handshake {
    /** The version of the peer protocol. Increase it when older members can't understand newer ones. */
    static final int PROTOCOL_VERSION = 1;

    /** The reason for refusing a stream temporarily. The other member may retry without backing off. */
    static final String NOT_YET = "it is not known yet whether this member belongs here";

    private static final Pattern HOST_PORT = Pattern.compile("[\\w.:\\[\\]-]{1,300}");

    private final RaftConfig config;
    private final PeerAllowlist allowlist;
    private final Predicate<PeerMember> guests;
    private final HandshakeVerifier verifier;
    private final OwnAddressGuard ownAddress;

    Handshake(RaftConfig config, PeerAllowlist allowlist, PeerTransport.Checks checks, OwnAddressGuard ownAddress) {
        this.verifier = checks.verifier();
        this.config = config;
        this.allowlist = allowlist;
        this.guests = checks.guests();
        this.ownAddress = ownAddress;
    }

    Hello helloTo(PeerMember peer, Lane lane) {
        return Hello.newBuilder()
                .setProtocolVersion(PROTOCOL_VERSION)
                .setClusterId(config.cluster().id())
                .setFromMember(config.me().memberId())
                .setFromIncarnation(config.me().address().incarnation())
                .setToMember(peer.memberId())
                .setToIncarnation(peer.address().incarnation())
                .setLane(lane)
                .setProductVersion(config.productVersion())
                .setFromAddress(config.me().address().hostPort())
                .addAllAdvertised(ownAddress.announced().stream()
                        .map(PeerAddress::hostPort)
                        .toList())
                .setRemembered(verifier.remembered(peer.memberId()))
                .build();
    }

    boolean isReady() {
        return verifier.isReady();
    }

    /** Returns why this member must not use a stream that the peer has accepted; null if it may. */
    @Nullable
    String objection(PeerMember peer, HelloReply reply) {
        String tooOld = refusalOfRelease(peer.memberId(), reply.getProductVersion());
        return tooOld != null ? tooOld : verifier.objection(peer, reply.getTestimony());
    }

    /** The releases before the previous one can't execute the lowest feature level at which a cluster serves. */
    private @Nullable String refusalOfRelease(long memberId, String version) {
        return ReleaseNumber.PREVIOUS.isNewerThan(version)
                ? "member " + Long.toHexString(memberId) + " runs " + version + ", which is too old for "
                        + config.productVersion() + ": stop all members that run an older release than "
                        + config.productVersion() + ", and then start them with that release"
                : null;
    }

    /** Returns a one-line reason for refusing the stream; null if the stream is accepted. */
    @Nullable
    String refusal(Hello hello) {
        if (hello.getProtocolVersion() != PROTOCOL_VERSION) {
            return "peer protocol version " + hello.getProtocolVersion() + " (product "
                    + hello.getProductVersion() + ") is not " + PROTOCOL_VERSION + " (product "
                    + config.productVersion() + "): run versions that understand each other";
        }
        if (hello.getClusterId() != config.cluster().id()) {
            return "cluster id " + Long.toHexString(hello.getClusterId()) + " is not "
                    + Long.toHexString(config.cluster().id())
                    + ": the two belong to different clusters; check the initial cluster and its token, and that"
                    + " any restore used the same data and the same release: after \"kv recover\", from its newest file";
        }
        PeerMember self = config.me();
        if (hello.getToMember() != self.memberId()
                || hello.getToIncarnation() != self.address().incarnation()) {
            return "member " + Long.toHexString(hello.getToMember()) + " incarnation " + hello.getToIncarnation()
                    + " was meant, but here is " + self.idText() + " incarnation "
                    + self.address().incarnation() + ": check the peer addresses of the initial cluster";
        }
        String refusal = refusalOfSender(hello);
        return refusal == null && !isReady() ? NOT_YET : refusal;
    }

    private @Nullable String refusalOfSender(Hello hello) {
        if (isFromRemovedMember(hello)) {
            return "member " + Long.toHexString(hello.getFromMember()) + " was removed from the cluster";
        }
        String tooOld = refusalOfRelease(hello.getFromMember(), hello.getProductVersion());
        if (tooOld != null) {
            return tooOld;
        }
        if (hello.getLane() == Lane.LANE_UNSPECIFIED || hello.getLane() == Lane.UNRECOGNIZED) {
            return "the stream names no lane that is known here";
        }
        PeerMember from = allowlist.find(hello.getFromMember()).orElse(null);
        PeerMember guest = from == null && isForConsensus(hello.getLane()) ? guestIn(hello) : null;
        if (guest != null && !guests.test(guest)) {
            return NOT_YET;
        }
        if (guest != null && allowlist.admit(guest)) {
            return null;
        }
        if (from == null || from.address().incarnation() != hello.getFromIncarnation()) {
            return "member " + Long.toHexString(hello.getFromMember()) + " incarnation "
                    + hello.getFromIncarnation() + " does not belong to this cluster: "
                    + "check the initial cluster, or add it as a new member";
        }
        return null;
    }

    /** Returns the valid addresses that the sender announces: see {@link AddressRotation}. */
    static List<PeerAddress> advertisedIn(Hello hello) {
        return parse(hello.getAdvertisedList(), hello.getFromIncarnation());
    }

    /** Returns the hosts at which the sender claims to be. If it advertises none, its name in Raft counts. */
    static List<String> hostsIn(Hello hello) {
        return hosts(hello.getAdvertisedCount() > 0 ? hello.getAdvertisedList() : List.of(hello.getFromAddress()));
    }

    static List<String> hostsIn(JoinRequest request) {
        return hosts(List.of(request.getPeerUrl().replaceFirst("^https?://", "")));
    }

    private static List<String> hosts(List<String> addresses) {
        return parse(addresses, 0).stream().map(PeerAddress::host).toList();
    }

    private static List<PeerAddress> parse(List<String> addresses, int incarnation) {
        List<PeerAddress> valid = new ArrayList<>();
        for (String address : Iterables.limit(addresses, PeerRoute.MAX_ADDRESSES)) {
            try {
                if (HOST_PORT.matcher(address).matches()) {
                    valid.add(PeerAddress.parse(address, incarnation));
                }
            } catch (IllegalArgumentException unreachable) {
                // The member is still reached at its listed addresses.
            }
        }
        return List.copyOf(valid);
    }

    private static boolean isForConsensus(Lane lane) {
        return lane == Lane.APPEND || lane == Lane.CONTROL;
    }

    /** Returns the sender as a guest; null if it can't be one. A founder can't, as all members know the founders. */
    private static @Nullable PeerMember guestIn(Hello hello) {
        if (hello.getFromMember() == 0 || hello.getFromIncarnation() < 1) {
            return null;
        }
        try {
            return new PeerMember(
                    hello.getFromMember(), PeerAddress.parse(hello.getFromAddress(), hello.getFromIncarnation()));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Whether the handshake comes from a member that was removed from this cluster, or that belonged to the cluster
     * from which this one was recovered. A restore may reuse member ids, so the second case counts only while this
     * member knows a leader.
     */
    boolean isFromRemovedMember(Hello hello) {
        return allowlist.isRemoved(hello.getFromMember())
                && (hello.getClusterId() == config.cluster().id()
                        || verifier.testify(hello).getHasLeader());
    }

    HelloReply accept(Hello hello) {
        verifier.onReached();
        ownAddress.onReached();
        return reply(true, "", false).setTestimony(verifier.testify(hello)).build();
    }

    HelloReply refuse(Hello hello, String why) {
        return reply(false, why, isFromRemovedMember(hello)).build();
    }

    private HelloReply.Builder reply(boolean accepted, String refusal, boolean removed) {
        return HelloReply.newBuilder()
                .setAccepted(accepted)
                .setRefusal(refusal)
                .setRemoved(removed)
                .setProtocolVersion(PROTOCOL_VERSION)
                .setProductVersion(config.productVersion());
    }
}
