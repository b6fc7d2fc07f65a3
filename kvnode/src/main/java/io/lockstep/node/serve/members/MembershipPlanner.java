package io.lockstep.node.serve.members;

import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.RaftMembers;
import io.lockstep.proto.log.AdvanceMember;
import io.lockstep.proto.log.MemberRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * Finds the next step that brings Raft's configuration closer to the replicated member list, such as adding a learner.
 * The planner is a pure function, so every leader finds the same step for the same input. Each step is safe by itself,
 * and a new leader can continue after any step. The steps follow these rules:
 *
 * <ul>
 *   <li>A new voter first receives the log as a learner, and becomes a voter once it has caught up. Until then it does
 *       not count towards the majority.
 *   <li>The leader sends nothing to a new member until the member's node has asked to join and has been accepted. The
 *       field {@code claimed_by} of the member's record shows that this has happened.
 *   <li>Only one voter is added or removed at a time. The leader is removed only after another member has taken over
 *       leadership. A voter is removed only while a majority of the other voters is reachable.
 *   <li>A member that is being removed stays in the member list until it has left Raft's configuration, because its
 *       vote may be needed to commit that configuration change.
 * </ul>
 */
final class MembershipPlanner {
    /**
     * What the leader knows about the other members.
     *
     * @param reaches whether Raft can reach a member
     * @param caughtUp whether a member has all but the last few entries
     * @param fitness orders members by how well they could lead now
     */
    record PeerStatus(long self, LongPredicate reaches, LongPredicate caughtUp, Comparator<Long> fitness) {}

    private static final MembershipStep NOTHING = new MembershipStep.Nothing();

    private final List<MemberRecord> list;
    private final RaftMembers raft;
    private final Function<MemberRecord, PeerAddress> addressOf;
    private final PeerStatus peers;

    private MembershipPlanner(
            List<MemberRecord> list,
            RaftMembers raft,
            Function<MemberRecord, PeerAddress> addressOf,
            PeerStatus peers) {
        this.list = list;
        this.raft = raft;
        this.addressOf = addressOf;
        this.peers = peers;
    }

    static MembershipStep next(
            List<MemberRecord> list,
            RaftMembers raft,
            Function<MemberRecord, PeerAddress> addressOf,
            PeerStatus peers) {
        MembershipPlanner planner = new MembershipPlanner(list, raft, addressOf, peers);
        return planner.report().or(planner::removal).or(planner::addition).orElse(NOTHING);
    }

    private Optional<MembershipStep> report() {
        for (MemberRecord member : list) {
            PeerAddress address = addressOf.apply(member);
            if (member.getStage() == MemberRecord.Stage.LEAVING && !raft.has(address)) {
                return Optional.of(
                        new MembershipStep.Report(reportOf(member).setGone(true).build()));
            }
            if (member.getStage() == MemberRecord.Stage.JOINING && raft.voters().contains(address)) {
                return Optional.of(new MembershipStep.Report(
                        reportOf(member).setVotes(true).build()));
            }
        }
        return Optional.empty();
    }

    private static AdvanceMember.Builder reportOf(MemberRecord member) {
        return AdvanceMember.newBuilder().setMemberId(member.getMemberId()).setIncarnation(member.getIncarnation());
    }

    /** Returns the step that removes a member from Raft's configuration, if the member list demands that. */
    private Optional<MembershipStep> removal() {
        for (PeerAddress learner : raft.learners()) {
            if (staying(learner).isEmpty()) {
                return Optional.of(new MembershipStep.Change(MemberChange.REMOVE_LEARNER, learner, ownerOf(learner)));
            }
        }
        return raft.voters().size() == 1
                ? Optional.empty()
                : raft.voters().stream()
                        .filter(voter -> staying(voter)
                                .filter(member -> !member.getLearner())
                                .isEmpty())
                        .flatMap(voter -> removal(voter).stream())
                        .findFirst();
    }

    private Optional<MembershipStep> removal(PeerAddress voter) {
        long owner = ownerOf(voter);
        if (owner == peers.self()) {
            return transferee(voter).map(MembershipStep.HandOver::new);
        }
        return isMajorityWithout(voter)
                ? Optional.of(new MembershipStep.Change(MemberChange.REMOVE_VOTER, voter, owner))
                : Optional.empty();
    }

    /**
     * Returns whether a majority of the voters other than the leaving one is reachable. If not, the leaving voter must
     * stay, because the cluster needs its vote.
     */
    private boolean isMajorityWithout(PeerAddress leaving) {
        long alive = raft.voters().stream()
                .filter(voter -> !voter.equals(leaving))
                .map(this::ownerOf)
                .filter(id -> id == peers.self() || peers.reaches().test(id))
                .count();
        return alive > (raft.voters().size() - 1) / 2;
    }

    /** Returns a member that can take over leadership from the leaving one. */
    private Optional<Long> transferee(PeerAddress leaving) {
        return list.stream()
                .filter(member -> member.getStage() == MemberRecord.Stage.SETTLED)
                .filter(member -> !addressOf.apply(member).equals(leaving))
                .filter(member -> raft.voters().contains(addressOf.apply(member)))
                .map(MemberRecord::getMemberId)
                .filter(id -> peers.reaches().test(id) && peers.caughtUp().test(id))
                .max(peers.fitness());
    }

    private Optional<MembershipStep> addition() {
        for (MemberRecord member : list) {
            PeerAddress address = addressOf.apply(member);
            if (member.getStage() == MemberRecord.Stage.LEAVING
                    || raft.voters().contains(address)
                    || member.getClaimedBy() == 0
                    || !peers.reaches().test(member.getMemberId())) {
                continue;
            }
            if (!raft.learners().contains(address)) {
                return Optional.of(new MembershipStep.Change(MemberChange.ADD_LEARNER, address, member.getMemberId()));
            }
            if (!member.getLearner() && peers.caughtUp().test(member.getMemberId())) {
                return Optional.of(new MembershipStep.Promote(address, member.getMemberId()));
            }
        }
        return Optional.empty();
    }

    private Optional<MemberRecord> staying(PeerAddress address) {
        return list.stream()
                .filter(member -> member.getStage() != MemberRecord.Stage.LEAVING)
                .filter(member -> addressOf.apply(member).equals(address))
                .findFirst();
    }

    private long ownerOf(PeerAddress address) {
        return list.stream()
                .filter(member -> addressOf.apply(member).equals(address))
                .map(MemberRecord::getMemberId)
                .findFirst()
                .orElse(0L);
    }
}
