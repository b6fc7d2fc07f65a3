package io.lockstep.node.state.apply;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.proto.log.AddMember;
import io.lockstep.proto.log.AdvanceMember;
import io.lockstep.proto.log.ClaimMember;
import io.lockstep.proto.log.MemberList;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.log.PromoteMember;
import io.lockstep.proto.log.PublishMember;
import io.lockstep.proto.log.RemoveMember;
import io.lockstep.proto.log.UpdateMember;
import java.util.List;

/**
 * Executes the commands that change the replicated member list. The list says which members the cluster should have.
 * After the list has changed, the leader changes the Raft configuration step by step until it matches. The leader
 * records its progress with further commands, which {@link #advance} executes.
 */
@ApplyThread
final class MemberCommands {
    private final ApplyBatch batch;

    MemberCommands(ApplyBatch batch) {
        this.batch = batch;
    }

    MemberRecord publish(PublishMember published) {
        MemberRecord known = StateMetadataRows.member(batch, published.getMemberId());
        if (known == null) {
            throw new KvException.Rejected(KvError.MEMBER_NOT_FOUND);
        }
        MemberRecord updated = known.toBuilder()
                .setName(published.getName())
                .clearClientUrls()
                .addAllClientUrls(published.getClientUrlsList())
                .setMaxFeatureLevel(published.getMaxFeatureLevel())
                .setProductVersion(published.getProductVersion())
                .build();
        StateMetadataRows.putMember(batch, updated);
        noteLevelKnown();
        return updated;
    }

    /** @throws KvException.Rejected NOT_ENOUGH_STARTED, MEMBER_CHANGE_UNFINISHED, MEMBER_EXISTS, PEER_URL_EXISTS, TOO_MANY_LEARNERS */
    MemberList add(AddMember add) {
        requireAddable(StateMetadataRows.members(batch), add);
        int incarnation = StateMetadataRows.countAdded(batch) + 1;
        StateMetadataRows.putCountAdded(batch, incarnation);
        return storeUnstarted(MemberRecord.newBuilder()
                .setMemberId(add.getMemberId())
                .addAllPeerUrls(add.getPeerUrlsList())
                .setLearner(add.getLearner())
                .setIncarnation(incarnation)
                .setStage(add.getLearner() ? MemberRecord.Stage.SETTLED : MemberRecord.Stage.JOINING));
    }

    private void requireAddable(List<MemberRecord> members, AddMember add) {
        if (!add.getLearner()) {
            MembershipQuorumChecks.requireEnoughStartedWithOneMore(members);
            MembershipQuorumChecks.requireNoneUnfinished(members);
        }
        if (StateMetadataRows.member(batch, add.getMemberId()) != null
                || StateMetadataRows.isGone(batch, add.getMemberId())) {
            throw new KvException.Rejected(KvError.MEMBER_EXISTS);
        }
        requireFree(members, add.getPeerUrlsList(), add.getMemberId());
        long learners = members.stream().filter(MemberRecord::getLearner).count();
        if (add.getLearner() && learners >= add.getMaxLearners()) {
            throw new KvException.Rejected(KvError.TOO_MANY_LEARNERS);
        }
    }

    /**
     * Rejects addresses that another member has, even one that is leaving: peers could not tell the two members apart.
     * URLs that differ only in their scheme count as equal, since they name the same port.
     */
    private static void requireFree(List<MemberRecord> members, List<String> urls, long except) {
        List<String> wanted =
                urls.stream().map(MembershipQuorumChecks::withoutScheme).toList();
        for (MemberRecord member : members) {
            if (member.getMemberId() != except
                    && member.getPeerUrlsList().stream()
                            .map(MembershipQuorumChecks::withoutScheme)
                            .anyMatch(wanted::contains)) {
                throw new KvException.Rejected(KvError.PEER_URL_EXISTS);
            }
        }
    }

    /** @throws KvException.Rejected NOT_ENOUGH_STARTED, MEMBER_NOT_FOUND, MEMBER_CHANGE_UNFINISHED */
    MemberList remove(RemoveMember remove) {
        MembershipQuorumChecks.requireEnoughStartedWithout(StateMetadataRows.members(batch), remove.getMemberId());
        MemberRecord member = present(remove.getMemberId());
        if (!member.getLearner() && member.getStage() == MemberRecord.Stage.SETTLED) {
            MembershipQuorumChecks.requireNoneUnfinished(
                    remove.getDead() ? staying() : StateMetadataRows.members(batch));
        }
        return store(member.toBuilder().setStage(MemberRecord.Stage.LEAVING));
    }

    private List<MemberRecord> staying() {
        return MembershipQuorumChecks.staying(StateMetadataRows.members(batch)).toList();
    }

    /** @throws KvException.Rejected MEMBER_NOT_FOUND, PEER_URL_EXISTS, PEER_URL_FIXED */
    MemberList update(UpdateMember update) {
        MemberRecord member = present(update.getMemberId());
        requireFree(StateMetadataRows.members(batch), update.getPeerUrlsList(), update.getMemberId());
        // Only stored commands below feature level 6 lack the flag "moves".
        boolean same = member.getPeerUrlsList().equals(update.getPeerUrlsList());
        boolean onlyScheme =
                update.getOnlyScheme() && MembershipQuorumChecks.needsOtherScheme(member, update.getPeerUrlsList());
        boolean hasStarted = MembershipQuorumChecks.hasFixedAddress(member);
        if (!update.getMoves() && !same && !onlyScheme && hasStarted) {
            throw new KvException.Rejected(KvError.PEER_URL_FIXED);
        }
        if (update.getBeginsTls()) {
            StateMetadataRows.members(batch).stream()
                    .filter(other -> isPlain(other.getPeerUrlsList()))
                    .forEach(other -> store(other.toBuilder().setAwaitsTls(true)));
        }
        MemberRecord.Builder updated = member.toBuilder()
                .clearPeerUrls()
                .addAllPeerUrls(update.getPeerUrlsList())
                .setAwaitsTls(member.getAwaitsTls() && isPlain(update.getPeerUrlsList()));
        if (!hasStarted) {
            storeUnstarted(updated);
        } else {
            store(update.getMoves() ? updated.setRaftAddress(MembershipQuorumChecks.raftAddress(member)) : updated);
        }
        endUndoneChangeToTls();
        return list();
    }

    /**
     * Clears the {@code awaits_tls} flag of all members once no member has an https URL. This happens if the update
     * that began the change to TLS is reverted.
     */
    private void endUndoneChangeToTls() {
        List<MemberRecord> members = StateMetadataRows.members(batch);
        if (members.stream().allMatch(member -> isPlain(member.getPeerUrlsList()))) {
            members.stream()
                    .filter(MemberRecord::getAwaitsTls)
                    .forEach(member -> store(member.toBuilder().clearAwaitsTls()));
        }
    }

    private static boolean isPlain(List<String> urls) {
        return urls.stream().noneMatch(url -> url.startsWith("https:"));
    }

    /**
     * Stores a member that has not started yet. Raft identifies such a member by its first address. If that address
     * still identifies another member, which has since moved to a different address, the new member gets a generated
     * name instead.
     */
    private MemberList storeUnstarted(MemberRecord.Builder member) {
        String address = MembershipQuorumChecks.raftAddress(member.clearRaftAddress());
        if (StateMetadataRows.members(batch).stream()
                .anyMatch(other -> other.getRaftAddress().equals(address))) {
            member.setRaftAddress("member-" + Long.toHexString(member.getMemberId()) + ".invalid:1");
        }
        return store(member);
    }

    /** @throws KvException.Rejected MEMBER_NOT_FOUND, NOT_A_LEARNER, NOT_ENOUGH_STARTED, MEMBER_CHANGE_UNFINISHED */
    MemberList promote(PromoteMember promote) {
        MemberRecord member = present(promote.getMemberId());
        if (!member.getLearner()) {
            throw new KvException.Rejected(KvError.NOT_A_LEARNER);
        }
        List<MemberRecord> members = StateMetadataRows.members(batch);
        MembershipQuorumChecks.requireEnoughStartedWithOneMoreThatStarted(members);
        MembershipQuorumChecks.requireNoneUnfinished(members);
        return store(member.toBuilder().setLearner(false).setStage(MemberRecord.Stage.JOINING));
    }

    /**
     * Records a step of a member that joins or leaves. A step that comes late or twice changes nothing.
     *
     * @throws KvException.Rejected MEMBER_NOT_FOUND, MEMBER_CLAIMED, MEMBER_TOO_OLD
     */
    MemberList advance(AdvanceMember advance) {
        MemberRecord member = StateMetadataRows.member(batch, advance.getMemberId());
        if (member == null || member.getIncarnation() != advance.getIncarnation()) {
            throw new KvException.Rejected(KvError.MEMBER_NOT_FOUND);
        }
        return switch (advance.getStepCase()) {
            case CLAIMED -> claim(member, advance.getClaimed());
            case VOTES ->
                member.getStage() == MemberRecord.Stage.JOINING
                        ? store(member.toBuilder().setStage(MemberRecord.Stage.SETTLED))
                        : list();
            case GONE -> member.getStage() == MemberRecord.Stage.LEAVING ? delete(member) : list();
            case STEP_NOT_SET ->
                throw new ApplyException(
                        "the log holds a kind of membership change that this software does not know: update this"
                                + " node's software");
        };
    }

    private MemberList delete(MemberRecord member) {
        StateMetadataRows.deleteMember(batch, member.getMemberId());
        StateMetadataRows.putGone(batch, member.getMemberId());
        noteLevelKnown();
        return list();
    }

    private MemberList claim(MemberRecord member, ClaimMember claim) {
        // An initial member makes no claim, since its peers remember its disk. A leaving member must not start.
        if (member.getIncarnation() == 0 || member.getStage() == MemberRecord.Stage.LEAVING) {
            throw new KvException.Rejected(KvError.MEMBER_NOT_FOUND);
        }
        if (member.getClaimedBy() != 0 && member.getClaimedBy() != claim.getNonce()) {
            throw new KvException.Rejected(KvError.MEMBER_CLAIMED);
        }
        if (isTooOld(claim)) {
            throw new KvException.Rejected(KvError.MEMBER_TOO_OLD);
        }
        return store(member.toBuilder().setClaimedBy(claim.getNonce()));
    }

    /**
     * Whether the member's software can't execute a level that is in use.
     *
     * <p>A claim that release 0.1.0 stored has no {@code executes_level}. That release compared {@code max_feature_level}
     * with the highest level that all members ever knew.
     */
    private boolean isTooOld(ClaimMember claim) {
        return claim.getExecutesLevel() == 0
                ? Integer.compareUnsigned(claim.getMaxFeatureLevel(), StateMetadataRows.levelOnceKnown(batch)) < 0
                : Integer.compareUnsigned(claim.getExecutesLevel(), StateMetadataRows.levelInUse(batch)) < 0;
    }

    private MemberRecord present(long memberId) {
        MemberRecord member = StateMetadataRows.member(batch, memberId);
        if (member == null || member.getStage() == MemberRecord.Stage.LEAVING) {
            throw new KvException.Rejected(KvError.MEMBER_NOT_FOUND);
        }
        return member;
    }

    private MemberList store(MemberRecord.Builder member) {
        StateMetadataRows.putMember(batch, member.build());
        return list();
    }

    private MemberList list() {
        return MemberList.newBuilder()
                .addAllMembers(StateMetadataRows.members(batch))
                .build();
    }

    /**
     * Stores the highest feature level that all members know, once all have published theirs. The stored level never
     * falls. Only claims without {@code executes_level} need it, but all members must store the same rows.
     */
    private void noteLevelKnown() {
        List<MemberRecord> members = StateMetadataRows.members(batch);
        int lowest = members.stream()
                .mapToInt(MemberRecord::getMaxFeatureLevel)
                .min()
                .orElse(0);
        if (lowest > StateMetadataRows.levelOnceKnown(batch)) {
            StateMetadataRows.putLevelOnceKnown(batch, lowest);
        }
    }
}
