package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.error.KvError;
import io.lockstep.node.site.share.SharedPrefixWaiters.Kind;
import io.lockstep.node.site.share.SharedPrefixWaiters.Wait;
import io.lockstep.proto.share.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedPrefixWaitersTest {
    private static final long END_NANOS = 1_000;

    private final List<Runnable> passes = new ArrayList<>();
    private final SharedPrefixWaiters waiters =
            new SharedPrefixWaiters(passes::add, () -> Runnable::run, TestAdmission.control());

    private CompletableFuture<Void> awaitSequence(Kind kind, long sequence, long heldBytes) {
        return waiters.await(
                new Wait(
                        kind,
                        shares -> shares.stream().anyMatch(s -> s.getSequence() >= sequence),
                        heldBytes,
                        END_NANOS),
                TestAdmission.newClient());
    }

    private void publish(long sequence) {
        waiters.onView(List.of(Share.newBuilder().setSequence(sequence).build()));
    }

    @Test
    void views_publishedInARow_shareOnePassThatEndsOnlyTheWaitsThatAreMet() {
        CompletableFuture<Void> near = awaitSequence(Kind.PULL, 2, 0);
        CompletableFuture<Void> far = awaitSequence(Kind.PULL, 3, 0);

        publish(1);
        publish(2);
        assertThat(near).isNotDone();
        assertThat(passes).hasSize(1);
        passes.remove(0).run();

        assertThat(near).isCompleted();
        assertThat(far).isNotDone();
        publish(3);
        passes.remove(0).run();
        assertThat(far).isCompleted();
    }

    @Test
    void view_withoutSharedPrefixes_schedulesNothing() {
        waiters.onView(List.of());

        assertThat(passes).isEmpty();
    }

    @Test
    void wait_thatIsMetAlready_endsAtOnce() {
        publish(1);

        assertThat(awaitSequence(Kind.WRITE, 1, 0)).isCompleted();
    }

    @Test
    void wait_neverMet_endsWithItsTime() {
        CompletableFuture<Void> wait = awaitSequence(Kind.WRITE, 1, 0);

        waiters.onTick(END_NANOS - 1);
        assertThat(wait).isNotDone();
        waiters.onTick(END_NANOS);

        assertThat(wait).isCompleted();
        assertThat(waiters.waiting(Kind.WRITE)).isZero();
    }

    @Test
    void waits_tooManyOfOneKind_refuseOnlyThatKindUntilOneIsCancelled() {
        CompletableFuture<Void> first = awaitSequence(Kind.CONFLICTS, 1, 0);
        for (int i = 1; i < 4_096; i++) {
            assertThat(awaitSequence(Kind.CONFLICTS, 1, 0)).isNotDone();
        }

        assertThatThrownBy(() -> awaitSequence(Kind.CONFLICTS, 1, 0).getNow(null))
                .hasMessageContaining(KvError.TOO_MANY_REQUESTS.text());
        assertThat(awaitSequence(Kind.PULL, 1, 0)).isNotDone();
        first.cancel(false);
        assertThat(awaitSequence(Kind.CONFLICTS, 1, 0)).isNotDone();
    }

    @Test
    void writes_holdingTooMuchMemory_areNotAwaitedAndCounted() {
        assertThat(awaitSequence(Kind.WRITE, 1, SharedPrefixWaiters.MAX_BYTES)).isNotDone();

        assertThat(awaitSequence(Kind.WRITE, 1, 1)).isCompletedExceptionally();
        assertThat(waiters.writesNotAwaited()).isEqualTo(1);
        waiters.onTick(END_NANOS);
        assertThat(awaitSequence(Kind.WRITE, 1, 1)).isNotDone();
    }

    @Test
    void waits_ofOneClient_leaveSpaceForOthers() {
        Wait wait = new Wait(Kind.PULL, shares -> false, 0, END_NANOS);
        for (int i = 0; i < 2_000; i++) {
            waiters.await(wait, TestAdmission.GREEDY);
        }
        assertThat(waiters.await(wait, TestAdmission.GREEDY)).isCompletedExceptionally();
        assertThat(waiters.await(wait, TestAdmission.MODEST)).isNotDone();
    }

    @Test
    void close_endsTheWaitsAndRefusesNewOnes() {
        CompletableFuture<Void> wait = awaitSequence(Kind.PULL, 1, 0);

        waiters.close();

        assertThat(wait).isCompleted();
        assertThatThrownBy(() -> awaitSequence(Kind.PULL, 1, 0).getNow(null))
                .hasMessageContaining(KvError.STOPPED.text());
    }
}
