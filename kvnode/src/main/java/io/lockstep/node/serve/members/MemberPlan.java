package io.lockstep.node.serve.members;

import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.RaftMembers;
import io.lockstep.proto.log.AdvanceMember;
import io.lockstep.proto.log.MemberRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * Finds the next step that brings Raft's configuration closer to the member list, such as adding a learner. It is a
 * pure function, so every leader finds the same step. Each step is safe by itself, and a new leader can continue after
 * any of them.
 *
 * <ul>
 *   <li>A new voter first receives the log as a learner, and gets its vote once it has caught up. Until then it does
 *       not count for the majority.
 *   <li>A new member receives nothing until its node has asked to join and was accepted ({@code claimed_by}).
 *   <li>One voter changes at a time. The leader is removed only after another member has taken over. A voter is removed
 *       only while a majority of the other voters is reachable.
 *   <li>A member that leaves stays in the list until it has left Raft's configuration, because its vote may be needed
 *       to commit that change.
 * </ul>
 */
final class MemberPlan {
    /**
     * What the leader knows about the other members.
     *
     * @param reaches whether Raft can reach a member
     * @param caughtUp whether a member has all but the last few entries
     */
    record Sight(long self, LongPredicate reaches, LongPredicate caughtUp) {}

    private static final MemberStep NOTHING = new MemberStep.Nothing();

    private final List<MemberRecord> list;
    private final RaftMembers raft;
    private final Function<MemberRecord, PeerAddress> addressOf;
    private final Sight sight;

    private MemberPlan(
            List<MemberRecord> list, RaftMembers raft, Function<MemberRecord, PeerAddress> addressOf, Sight sight) {
        this.list = list;
        this.raft = raft;
        this.addressOf = addressOf;
        this.sight = sight;
    }

    static MemberStep next(
            List<MemberRecord> list, RaftMembers raft, Function<MemberRecord, PeerAddress> addressOf, Sight sight) {
        MemberPlan plan = new MemberPlan(list, raft, addressOf, sight);
        return plan.report().or(plan::removal).or(plan::addition).orElse(NOTHING);
    }

    private Optional<MemberStep> report() {
        for (MemberRecord member : list) {
            PeerAddress address = addressOf.apply(member);
            if (member.getStage() == MemberRecord.Stage.LEAVING && !raft.has(address)) {
                return Optional.of(
                        new MemberStep.Report(reportOf(member).setGone(true).build()));
            }
            if (member.getStage() == MemberRecord.Stage.JOINING && raft.voters().contains(address)) {
                return Optional.of(
                        new MemberStep.Report(reportOf(member).setVotes(true).build()));
            }
        }
        return Optional.empty();
    }

    private static AdvanceMember.Builder reportOf(MemberRecord member) {
        return AdvanceMember.newBuilder().setMemberId(member.getMemberId()).setIncarnation(member.getIncarnation());
    }

    /** Returns the step that removes a member from Raft's configuration, if the member list demands that. */
    private Optional<MemberStep> removal() {
        for (PeerAddress learner : raft.learners()) {
            if (staying(learner).isEmpty()) {
                return Optional.of(new MemberStep.Change(MemberChange.REMOVE_LEARNER, learner, ownerOf(learner)));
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

    private Optional<MemberStep> removal(PeerAddress voter) {
        long owner = ownerOf(voter);
        if (owner == sight.self()) {
            return heir(voter).map(MemberStep.HandOver::new);
        }
        return isMajorityWithout(voter)
                ? Optional.of(new MemberStep.Change(MemberChange.REMOVE_VOTER, voter, owner))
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
                .filter(id -> id == sight.self() || sight.reaches().test(id))
                .count();
        return alive > (raft.voters().size() - 1) / 2;
    }

    /** Returns a member that can take over leadership from the leaving one. */
    private Optional<Long> heir(PeerAddress leaving) {
        return list.stream()
                .filter(member -> member.getStage() == MemberRecord.Stage.SETTLED)
                .filter(member -> !addressOf.apply(member).equals(leaving))
                .filter(member -> raft.voters().contains(addressOf.apply(member)))
                .map(MemberRecord::getMemberId)
                .filter(id -> sight.reaches().test(id) && sight.caughtUp().test(id))
                .findFirst();
    }

    private Optional<MemberStep> addition() {
        for (MemberRecord member : list) {
            PeerAddress address = addressOf.apply(member);
            if (member.getStage() == MemberRecord.Stage.LEAVING
                    || raft.voters().contains(address)
                    || member.getClaimedBy() == 0
                    || !sight.reaches().test(member.getMemberId())) {
                continue;
            }
            if (!raft.learners().contains(address)) {
                return Optional.of(new MemberStep.Change(MemberChange.ADD_LEARNER, address, member.getMemberId()));
            }
            if (!member.getLearner() && sight.caughtUp().test(member.getMemberId())) {
                return Optional.of(new MemberStep.Promote(address, member.getMemberId()));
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
