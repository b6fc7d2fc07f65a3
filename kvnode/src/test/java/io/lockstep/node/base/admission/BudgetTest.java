package io.lockstep.node.base.admission;

import static io.lockstep.node.base.admission.TestAdmission.GREEDY;
import static io.lockstep.node.base.admission.TestAdmission.MODEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.base.admission.Budget.Permit;
import io.lockstep.node.base.clock.Deadlines;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BudgetTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private final AdmissionControl control = TestAdmission.control();
    private final Budget budget = control.newBudget("things", new BudgetLimits(1, 20_000, LONG));
    private final Permit held = budget.charge(GREEDY, 1);

    private CompletableFuture<Permit> acquire() {
        return budget.acquire(MODEST, 1, Deadlines.after(LONG.toNanos()));
    }

    @Test
    void waiters_thatReleaseAtOnce_doNotOverflowTheStack() {
        List<CompletableFuture<Void>> calls = Stream.generate(() -> acquire().thenAccept(Permit::release))
                .limit(20_000)
                .toList();
        held.release();
        assertThat(calls).allMatch(call -> call.isDone() && !call.isCompletedExceptionally());
    }

    @Test
    void waiters_cancelledWhileOthersRelease_leakNothing() {
        acquire().cancel(false);
        assertThat(budget.waiting()).isZero();
        held.release();
        IntStream.range(0, 20_000).parallel().forEach(i -> {
            CompletableFuture<Permit> turn = acquire();
            if (!turn.cancel(false)) {
                turn.join().release();
            }
        });
        assertThat(budget.used()).isZero();
        assertThat(TestAdmission.refusals(control)).isEmpty();
    }

    @Test
    void waiter_whoseTimeIsUp_isRefusedAndCountedAtItsLimit() {
        CompletableFuture<Permit> turn = budget.acquire(MODEST, 1, Deadlines.after(50_000_000));
        await().until(() -> {
            control.onTick();
            return turn.isDone();
        });
        assertThatThrownBy(turn::join).hasRootCauseMessage("etcdserver: too many requests");
        assertThat(TestAdmission.refusals(control)).isEqualTo(Map.of("things", 1L));
    }

    @Test
    void close_failsWaitingAndLaterCalls() {
        CompletableFuture<Permit> turn = acquire();
        budget.close(new IllegalStateException("stopped"));
        assertThatThrownBy(() -> turn.getNow(null)).hasRootCauseMessage("stopped");
        assertThatThrownBy(() -> acquire().getNow(null)).hasRootCauseMessage("stopped");
    }
}
