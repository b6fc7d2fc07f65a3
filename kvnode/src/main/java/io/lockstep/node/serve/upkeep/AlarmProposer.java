package io.lockstep.node.serve.upkeep;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Raises alarms on the cluster's own behalf. On the leader, it also disarms the alarms of removed members. */
public final class AlarmProposer {
    private static final long DISARM_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final AlarmMember noSpace;
    private final LocalMember member;

    /** The newest proposal that disarms an alarm. Clock thread only. */
    private CompletableFuture<?> disarming = CompletableFuture.completedFuture(null);

    public AlarmProposer(LocalMember member) {
        this.noSpace = AlarmMember.newBuilder()
                .setMemberID(member.id())
                .setAlarm(AlarmType.NOSPACE)
                .build();
        this.member = member;
    }

    public boolean isNoSpaceRaised() {
        return member.state().alarms().contains(noSpace);
    }

    public CompletableFuture<?> raiseNoSpace(long deadlineNanos) {
        return change(noSpace, AlarmRequest.AlarmAction.ACTIVATE, deadlineNanos);
    }

    CompletableFuture<?> raiseCorrupt(long memberId, long deadlineNanos) {
        AlarmMember corrupt = AlarmMember.newBuilder()
                .setMemberID(memberId)
                .setAlarm(AlarmType.CORRUPT)
                .build();
        return change(corrupt, AlarmRequest.AlarmAction.ACTIVATE, deadlineNanos);
    }

    public void onTick() {
        if (!member.state().alarms().isEmpty() && disarming.isDone() && member.leads()) {
            disarmForRemoved();
        }
    }

    /**
     * Disarms the alarms of removed members, whose full or corrupt disks no longer matter. It uses the operator's
     * command, so that members of every release agree.
     */
    private void disarmForRemoved() {
        try (ReadView view = member.view()) {
            member.state().alarms().stream()
                    .filter(alarm -> view.goneMembers().contains(alarm.getMemberID()))
                    .findFirst()
                    .ifPresent(alarm -> disarming =
                            change(alarm, AlarmRequest.AlarmAction.DEACTIVATE, Deadlines.after(DISARM_NANOS)));
        }
    }

    private CompletableFuture<?> change(AlarmMember alarm, AlarmRequest.AlarmAction action, long deadlineNanos) {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(alarm.getMemberID())
                .setAlarm(alarm.getAlarm())
                .build();
        return member.propose(Command.newBuilder().setAlarm(request), deadlineNanos);
    }
}
