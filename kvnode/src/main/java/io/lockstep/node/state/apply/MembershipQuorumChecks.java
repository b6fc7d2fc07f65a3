package io.lockstep.node.state.apply;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.log.MemberRecordOrBuilder;
import java.util.List;
import java.util.stream.Stream;

/**
 * Rejects membership changes that would leave too few started members to form a quorum. The checks use only the member
 * list, and do not test whether members are reachable.
 *
 * <p>The checks run twice. They first run when a call arrives, so that errors are reported in the same order as in
 * etcd. They run again when the command is applied, and only this second check is authoritative.
 */
public final class MembershipQuorumChecks {
    private MembershipQuorumChecks() {}

    /** The voters, including those that are still joining but not those that are leaving. */
    public static Stream<MemberRecord> voters(List<MemberRecord> members) {
        return staying(members).filter(member -> !member.getLearner());
    }

    /** The members that are not being removed. */
    public static Stream<MemberRecord> staying(List<MemberRecord> members) {
        return members.stream().filter(member -> member.getStage() != MemberRecord.Stage.LEAVING);
    }

    /** @throws KvException.Rejected NOT_ENOUGH_STARTED */
    public static void requireEnoughStartedWithOneMore(List<MemberRecord> members) {
        long voters = voters(members).count() + 1;
        long started = started(voters(members));
        // A single-member cluster may always add a second member, or it could never grow.
        if (!(started == 1 && voters == 2)) {
            requireQuorum(started, voters);
        }
    }

    /** @throws KvException.Rejected NOT_ENOUGH_STARTED */
    public static void requireEnoughStartedWithOneMoreThatStarted(List<MemberRecord> members) {
        requireQuorum(started(voters(members)) + 1, voters(members).count() + 1);
    }

    /** @throws KvException.Rejected NOT_ENOUGH_STARTED */
    public static void requireEnoughStartedWithout(List<MemberRecord> members, long memberId) {
        boolean learner = members.stream().anyMatch(member -> member.getMemberId() == memberId && member.getLearner());
        if (!learner) {
            List<MemberRecord> rest = voters(members)
                    .filter(member -> member.getMemberId() != memberId)
                    .toList();
            requireQuorum(started(rest.stream()), rest.size());
        }
    }

    /**
     * Only one voter may change at a time: the leader changes the Raft configuration step by step.
     *
     * @throws KvException.Rejected MEMBER_CHANGE_UNFINISHED
     */
    static void requireNoneUnfinished(List<MemberRecord> members) {
        if (members.stream()
                .anyMatch(member -> !member.getLearner() && member.getStage() != MemberRecord.Stage.SETTLED)) {
            throw new KvException.Rejected(KvError.MEMBER_CHANGE_UNFINISHED);
        }
    }

    private static long started(Stream<MemberRecord> members) {
        return members.filter(member -> !member.getName().isEmpty()).count();
    }

    private static void requireQuorum(long started, long voters) {
        if (started < voters / 2 + 1) {
            throw new KvException.Rejected(KvError.NOT_ENOUGH_STARTED);
        }
    }

    /** Whether a node has started as this member: its name in Raft can then no longer change. */
    static boolean hasFixedAddress(MemberRecord member) {
        return member.getIncarnation() == 0 || member.getClaimedBy() != 0;
    }

    /** Returns the host:port that names the member in Raft's log. It is the first address that the member ever had. */
    public static String raftAddress(MemberRecordOrBuilder member) {
        return member.getRaftAddress().isEmpty() ? withoutScheme(member.getPeerUrls(0)) : member.getRaftAddress();
    }

    /** Returns whether the member has a fixed address, and these URLs differ from its own only in the scheme. */
    static boolean needsOtherScheme(MemberRecord member, List<String> urls) {
        return hasFixedAddress(member)
                && !member.getPeerUrlsList().equals(urls)
                && member.getPeerUrlsList().stream()
                        .map(MembershipQuorumChecks::withoutScheme)
                        .toList()
                        .equals(urls.stream()
                                .map(MembershipQuorumChecks::withoutScheme)
                                .toList());
    }

    static String withoutScheme(String url) {
        return url.substring(url.indexOf("://") + "://".length());
    }
}
