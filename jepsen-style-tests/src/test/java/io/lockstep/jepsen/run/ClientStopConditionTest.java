package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.HistoryRecorder;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class ClientStopConditionTest {
    private static final long PLANNED_END = 1_000;
    private static final long OVERTIME = ClientStopCondition.MAX_OVERTIME.toNanos();
    private static final Action WRITE = new Action.Write("k", "v");
    private static final Action DELETE = new Action.Delete("k");

    private final HistoryRecorder recorder = new HistoryRecorder();
    private final ClientStopCondition stopCondition = new ClientStopCondition(recorder, () -> false, PLANNED_END);

    @Test
    void clients_whoseActionsAllSucceeded_stopAtThePlannedTime() {
        fail(WRITE);
        succeed(WRITE);
        stopCondition.faultsEnded(500);

        assertThat(stopCondition.continuesAt(PLANNED_END - 1)).isTrue();
        assertThat(stopCondition.continuesAt(PLANNED_END)).isFalse();
    }

    @Test
    void clients_underALateFault_workUntilItEnds() {
        succeed(WRITE);
        long late = PLANNED_END + 2 * OVERTIME;

        assertThat(stopCondition.continuesAt(late)).isTrue();
        stopCondition.faultsEnded(late);
        assertThat(stopCondition.continuesAt(late)).isFalse();
    }

    @Test
    void clients_withAnActionThatOnlyFailed_workUntilItSucceeds() {
        succeed(WRITE);
        fail(DELETE);
        stopCondition.faultsEnded(500);

        assertThat(stopCondition.continuesAt(PLANNED_END + OVERTIME - 1)).isTrue();
        succeed(DELETE);
        assertThat(stopCondition.continuesAt(PLANNED_END + OVERTIME - 1)).isFalse();
    }

    @Test
    void overtime_afterALateFault_beginsAtItsEndAndIsBounded() {
        fail(DELETE);
        long late = PLANNED_END + 2 * OVERTIME;
        stopCondition.faultsEnded(late);

        assertThat(stopCondition.continuesAt(late + OVERTIME - 1)).isTrue();
        assertThat(stopCondition.continuesAt(late + OVERTIME)).isFalse();
    }

    private void succeed(Action action) {
        Response response = new Response(2, true, List.of());
        recorder.add(new Operation(recorder.nextIndex(), 0, 1, action, 10, 20, Outcome.OK, response, null));
    }

    private void fail(Action action) {
        recorder.add(new Operation(recorder.nextIndex(), 0, 1, action, 10, 20, Outcome.FAIL, null, "refused"));
    }

    @Test
    void clients_whileTheWorkloadNeedsMore_workOvertime() {
        ClientStopCondition wanting = new ClientStopCondition(new HistoryRecorder(), () -> true, 0);
        wanting.faultsEnded(0);

        assertThat(wanting.continuesAt(1)).isTrue();
        assertThat(wanting.continuesAt(ClientStopCondition.MAX_OVERTIME.toNanos()))
                .isFalse();
    }
}
