package io.lockstep.node.state.apply;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmResponse;
import io.lockstep.api.AlarmType;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.proto.log.Command;
import java.util.List;

/**
 * Stores the raised alarms, and rejects the commands that those alarms block. NOSPACE blocks writes of keys and leases
 * that need more space, but allows writes that free space. CORRUPT blocks every command that changes keys or leases,
 * except keep-alives.
 */
@ApplyThread
final class AlarmTable {
    private final ApplyBatch batch;
    /**
     * The raised alarms, updated as a command executes. That is safe: no command is rejected after it has changed them.
     */
    private List<AlarmMember> raised;

    AlarmTable(ApplyBatch batch) {
        this.batch = batch;
        this.raised = StateMetadataRows.alarms(batch);
    }

    List<AlarmMember> raised() {
        return raised;
    }

    /** @throws KvException.Rejected CORRUPT, NO_SPACE */
    void requireAllowed(Command command) {
        if (raised.isEmpty()) {
            return;
        }
        CommandKind kind = CommandKind.of(command);
        if (!kind.changesKeys()) {
            return;
        }
        if (isRaised(AlarmType.CORRUPT)) {
            throw new KvException.Rejected(KvError.CORRUPT);
        }
        if (isRaised(AlarmType.NOSPACE) && kind.costBytes(command) > 0) {
            throw new KvException.Rejected(KvError.NO_SPACE);
        }
    }

    private boolean isRaised(AlarmType kind) {
        return raised.stream().anyMatch(alarm -> alarm.getAlarm() == kind);
    }

    /** Raises or clears an alarm. The response contains the alarm, or nothing if there was none to clear. */
    AlarmResponse change(AlarmRequest request) {
        AlarmMember alarm = AlarmMember.newBuilder()
                .setMemberID(request.getMemberID())
                .setAlarm(request.getAlarm())
                .build();
        boolean known = raised.contains(alarm);
        boolean raise = request.getAction() == AlarmRequest.AlarmAction.ACTIVATE;
        if (alarm.getAlarm() == AlarmType.NONE || (!raise && !known)) {
            return AlarmResponse.getDefaultInstance();
        }
        if (raise && !known) {
            StateMetadataRows.putAlarm(batch, alarm);
        } else if (!raise) {
            StateMetadataRows.deleteAlarm(batch, alarm);
        }
        raised = StateMetadataRows.alarms(batch);
        return AlarmResponse.newBuilder().addAlarms(alarm).build();
    }
}
