package io.lockstep.node.boot.wiring;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.node.serve.propose.Proposer;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Raises this member's NOSPACE alarm. On the leader, it also disarms the alarms of removed members. */
final class AlarmProposer {
    private static final long DISARM_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final AlarmMember noSpace;
    private final ReplicatedState state;
    private final Proposer proposer;
    private final BooleanSupplier leads;

    /** The newest proposal that disarms an alarm. Clock thread only. */
    private CompletableFuture<?> disarming = CompletableFuture.completedFuture(null);

    AlarmProposer(StorageStage storage, ReplicationStage replication) {
        this.noSpace = AlarmMember.newBuilder()
                .setMemberID(storage.identity.memberId())
                .setAlarm(AlarmType.NOSPACE)
                .build();
        this.state = storage.state;
        this.proposer = replication.proposer;
        this.leads = replication::leads;
    }

    boolean isNoSpaceRaised() {
        return state.alarms().contains(noSpace);
    }

    CompletableFuture<?> raiseNoSpace(long deadlineNanos) {
        return change(noSpace, AlarmRequest.AlarmAction.ACTIVATE, deadlineNanos);
    }

    void onTick() {
        if (!state.alarms().isEmpty() && disarming.isDone() && leads.getAsBoolean()) {
            disarmForRemoved();
        }
    }

    /**
     * Disarms the alarms of removed members, whose full or corrupt disks no longer matter. It uses the operator's
     * command, so that members of every release agree.
     */
    private void disarmForRemoved() {
        try (ReadView view = state.acquireView()) {
            state.alarms().stream()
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
        return proposer.propose(Command.newBuilder().setByCluster(true).setAlarm(request), deadlineNanos);
    }
}
