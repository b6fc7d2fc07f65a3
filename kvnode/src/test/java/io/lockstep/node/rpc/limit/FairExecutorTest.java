package io.lockstep.node.rpc.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
    @Test
    void resultCancelledJustBeforeItsTurn_leaksNoTurn() {
        Budget turns = new AdmissionControl(KvException::tooManyRequests)
                .newBudget("scans", new BudgetLimits(1, 1, Duration.ofMinutes(1)));
        Budget.Permit running = turns.charge(ClientId.NODE, 1);

        new FairExecutor(turns, Runnable::run)
                .submit(RpcCall.beginStream(), () -> CompletableFuture.completedFuture(""))
                .cancel(false);
        assertThat(turns.waiting()).isOne();
        running.release();

        assertThat(turns.used()).isZero();
    }
}
