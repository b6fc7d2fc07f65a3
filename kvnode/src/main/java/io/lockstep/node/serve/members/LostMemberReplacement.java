package io.lockstep.node.serve.members;

import com.google.common.hash.Hashing;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.log.AddMember;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.log.RemoveMember;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import io.lockstep.proto.peer.LostMember;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a member that has lost its disk is replaced by a new member at the same address. This class starts no
 * threads and reads no clock. Only one thread may call it at a time.
 *
 * <p><b>Problem.</b> A node that has lost its disk must not rejoin as the old member, because it has forgotten that
 * member's votes and log entries. An operator would remove the old member and add a new one. The operator would first
 * check that the old member is really gone, and would still add the new member if a crash happened between the two
 * steps. This class has to do the same automatically.
 *
 * <p><b>Rule.</b> The node that lost its disk sends a join request repeatedly. Each request causes at most one of these
 * steps:
 *
 * <ol>
 *   <li>The reply identifies the old member. The node stores this information, and includes it in all later requests.
 *   <li>The old member is removed. This happens only after it has been unreachable for some time, and only if a
 *       majority of the other voters is reachable.
 *   <li>A new member is added. Its id is derived from the old member's id, so it is added only once, no matter how
 *       often the node asks.
 * </ol>
 *
 * <p>The node then joins like any other new member.
 *
 * <p><b>Why it is safe.</b> A majority commits the removal and the addition without the lost member, so that majority
 * has every acknowledged write. Removing a voter that is down never increases the number of members that must be
 * running. The new member counts towards the majority only after it has caught up.
 *
 * <p>The replacement uses the same commands as an operator would. Members of every release can therefore execute them,
 * and the cluster's feature level (the set of commands that it may use) does not change.
 */
public final class LostMemberReplacement {
    /**
     * The reaction to one request.
     *
     * @param command a command to propose before the reply is sent, or null
     */
    public record Step(JoinReply reply, @Nullable Command command) {}

    /**
     * The state of the member that received the request, after a majority has confirmed that it is up to date.
     *
     * @param gone the ids of removed members
     * @param reaches whether this member can reach a given member; true for itself
     */
    public record ClusterState(List<MemberRecord> members, Set<Long> gone, LongPredicate reaches, int levelInUse) {}

    /**
     * Records since when a lost member has been unreachable. Reachability is checked at each request of the node that
     * wants to replace the member. The nonce identifies that node.
     */
    private record Absence(long nonce, long sinceNanos) {}

    private final long absenceNanos;
    /** The unreachable members that a node has asked to replace, by member id. */
    private final Map<Long, Absence> absences = new HashMap<>();

    /**
     * @param absence how long a member must be unreachable before it is replaced. The wait is needed because this node
     *     reaches nobody just after its start
     */
    public LostMemberReplacement(Duration absence) {
        this.absenceNanos = absence.toNanos();
    }

    /** Returns the member with this peer URL, unless it is leaving. The URL's scheme is ignored. */
    public static Optional<MemberRecord> memberAt(List<MemberRecord> members, String peerUrl) {
        return members.stream()
                .filter(member -> member.getStage() != MemberRecord.Stage.LEAVING)
                .filter(member -> member.getPeerUrlsList().stream()
                        .anyMatch(url -> withoutScheme(url).equals(withoutScheme(peerUrl))))
                .findAny();
    }

    private static String withoutScheme(String url) {
        return url.substring(url.indexOf("://") + 1);
    }

    /** Returns the replacement's next step, or empty if the request is an ordinary join that replaces nobody. */
    public Optional<Step> next(JoinRequest request, ClusterState clusterState, long nowNanos) {
        absences.keySet()
                .removeIf(id -> clusterState.gone().contains(id)
                        || clusterState.reaches().test(id));
        Optional<MemberRecord> listed = memberAt(clusterState.members(), request.getPeerUrl());
        if (listed.isPresent()) {
            return listed.filter(member -> hasOtherDisk(member, request))
                    .map(member -> remove(member, request, clusterState, nowNanos));
        }
        long lost = request.getLost().getMemberId();
        if (clusterState.members().stream().anyMatch(member -> member.getMemberId() == lost)) {
            return Optional.of(later("member " + Long.toHexString(lost) + " is being removed", null));
        }
        // If the replacement member has been removed too, an operator did that, so don't add it again.
        return clusterState.gone().contains(lost) && !clusterState.gone().contains(successorOf(lost))
                ? Optional.of(add(request))
                : Optional.empty();
    }

    private static boolean hasOtherDisk(MemberRecord member, JoinRequest request) {
        return member.getIncarnation() == 0
                || (member.getClaimedBy() != 0 && member.getClaimedBy() != request.getNonce());
    }

    private Step remove(MemberRecord member, JoinRequest request, ClusterState clusterState, long nowNanos) {
        long id = member.getMemberId();
        String title = "member " + Long.toHexString(id);
        if (!member.getName().isEmpty() && !member.getName().equals(request.getName())) {
            return refuse(title + " at " + request.getPeerUrl() + " is named \"" + member.getName() + "\", not \""
                    + request.getName() + "\": check --name and --initial-advertise-peer-urls");
        }
        if (request.getMaxFeatureLevel() < clusterState.levelInUse()) {
            return refuse(KvError.MEMBER_TOO_OLD.text());
        }
        if (clusterState.reaches().test(id)) {
            return later(title + " still runs at " + request.getPeerUrl() + ", so it is not replaced", null);
        }
        boolean isAbsent = hasBeenAbsent(id, request.getNonce(), nowNanos);
        LostMember lost = LostMember.newBuilder()
                .setMemberId(id)
                .setLearner(member.getLearner())
                .build();
        if (!request.getLost().equals(lost)) {
            return new Step(
                    reply(title + " has lost its disk")
                            .setTryAgain(true)
                            .setLost(lost)
                            .build(),
                    null);
        }
        if (!isAbsent) {
            return later(title + " is replaced if it stays unreachable", null);
        }
        if (!isMajorityWithout(id, clusterState)) {
            return later(title + " is replaced once a majority of the other voters is reachable", null);
        }
        return later(
                title + " is being removed",
                Command.newBuilder()
                        .setRemoveMember(
                                RemoveMember.newBuilder().setMemberId(id).setDead(true)));
    }

    private boolean hasBeenAbsent(long id, long nonce, long nowNanos) {
        Absence known = absences.get(id);
        if (known == null || known.nonce() != nonce) {
            absences.put(id, new Absence(nonce, nowNanos));
            return false;
        }
        return nowNanos - known.sinceNanos() >= absenceNanos;
    }

    /**
     * Returns whether a majority of the other voters is reachable. Joining and leaving members may or may not have a
     * vote, so they count as unreachable voters.
     */
    private static boolean isMajorityWithout(long id, ClusterState clusterState) {
        List<MemberRecord> others = clusterState.members().stream()
                .filter(member -> member.getMemberId() != id && !member.getLearner())
                .toList();
        long reachable = others.stream()
                .filter(member -> member.getStage() == MemberRecord.Stage.SETTLED)
                .filter(member -> clusterState.reaches().test(member.getMemberId()))
                .count();
        return reachable > others.size() / 2;
    }

    private static Step add(JoinRequest request) {
        AddMember.Builder add = AddMember.newBuilder()
                .setMemberId(successorOf(request.getLost().getMemberId()))
                .addPeerUrls(request.getPeerUrl())
                .setLearner(request.getLost().getLearner())
                .setMaxLearners(Integer.MAX_VALUE); // no limit: the member count does not grow
        return later("a new member is being added", Command.newBuilder().setAddMember(add));
    }

    /** Returns the id of a lost member's replacement. It is never 0, and all releases must compute the same id. */
    private static long successorOf(long memberId) {
        return Hashing.sha256().hashLong(memberId).asLong() | 1;
    }

    private static Step later(String why, Command.@Nullable Builder command) {
        return new Step(
                reply(why).setTryAgain(true).build(),
                command == null ? null : command.setByCluster(true).build());
    }

    private static Step refuse(String why) {
        return new Step(reply(why).build(), null);
    }

    private static JoinReply.Builder reply(String why) {
        return JoinReply.newBuilder().setRefusal(why);
    }
}
