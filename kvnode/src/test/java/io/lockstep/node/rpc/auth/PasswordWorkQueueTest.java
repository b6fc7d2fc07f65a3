package io.lockstep.node.rpc.auth;

import static io.lockstep.node.base.admission.TestAdmission.GREEDY;
import static io.lockstep.node.base.admission.TestAdmission.MODEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.base.clock.Deadlines;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PasswordWorkQueueTest {
    private static final Duration LONG = Duration.ofMinutes(10);

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final PasswordWorkQueue queue = new PasswordWorkQueue(
            TestAdmission.control().newBudget("log_ins", new BudgetLimits(1, 5_000, LONG)), tasks::add);

    private CompletableFuture<Boolean> check(ClientId client, String password) {
        var caller = new PasswordHasher.Caller(client, 20, Deadlines.after(LONG.toNanos()));
        return queue.check(caller, password, () -> password.equals("right"));
    }

    private void work(int checks) {
        for (int i = 0; i < checks; i++) {
            tasks.remove().run();
        }
    }

    @Test
    void equalLogIns_ofAFleet_shareOneCheckThatIsNotKept() {
        List<CompletableFuture<Boolean>> fleet = Stream.generate(() -> check(TestAdmission.newClient(), "right"))
                .limit(5_000)
                .toList();
        work(1);
        assertThat(fleet).allMatch(logIn -> logIn.getNow(false));
        assertThat(tasks).isEmpty();
        assertThat(check(MODEST, "right")).isNotDone();
    }

    @Test
    void firstCaller_leaves_theOthersAreStillAnswered() {
        CompletableFuture<Boolean> first = check(GREEDY, "right");
        CompletableFuture<Boolean> second = check(MODEST, "right");
        first.cancel(false);
        work(2);
        assertThat(second).isCompletedWithValue(true);
    }

    @Test
    void guesses_ofOneConnection_neitherDelayALogInNorShareItsResult() {
        for (int i = 0; i < 100; i++) {
            check(GREEDY, "guess " + i);
        }
        CompletableFuture<Boolean> luckyGuess = check(GREEDY, "right");
        CompletableFuture<Boolean> logIn = check(MODEST, "right");
        work(3);
        assertThat(logIn).isCompletedWithValue(true);
        assertThat(luckyGuess).isNotDone();
    }
}
