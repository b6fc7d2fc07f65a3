package io.lockstep.node.serve.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AckAllTrackerTest {
    private static final Duration ELECTION = Duration.ofSeconds(1);

    private record Asked(long member, long index, Duration timeout, CompletableFuture<Long> response) {}

    private final List<Asked> asked = new ArrayList<>();
    private final AckAllTracker ackTracker = new AckAllTracker(this::ask, ELECTION, TestAdmission.control());
    private final long start = System.nanoTime();
    private final long deadline = in(Duration.ofSeconds(7));

    private CompletableFuture<Long> ask(long member, long index, Duration wait) {
        Asked question = new Asked(member, index, wait, new CompletableFuture<>());
        asked.add(question);
        return question.response;
    }

    private CompletableFuture<List<Long>> await(long index, List<Long> members, long bytes, long deadlineNanos) {
        return ackTracker.await(
                index, members, new AckAllTracker.Caller(TestAdmission.newClient(), bytes, deadlineNanos));
    }

    private long in(Duration time) {
        return start + time.toNanos();
    }

    private void answer(int question, long index) {
        asked.get(question).response.complete(index);
    }

    @Test
    void await_allReport_namesNobody() {
        CompletableFuture<List<Long>> write = await(10, List.of(2L, 3L), 100, deadline);
        answer(0, 10);
        assertThat(write).isNotDone();
        answer(1, 12);
        assertThat(write).isCompletedWithValue(List.of());
        assertThat(await(12, List.of(3L), 100, deadline)).as("known already").isCompletedWithValue(List.of());
    }

    @Test
    void await_severalWrites_askEachMemberOnceAtATime() {
        CompletableFuture<List<Long>> first = await(10, List.of(2L), 100, deadline);
        CompletableFuture<List<Long>> second = await(11, List.of(2L), 100, deadline);
        CompletableFuture<List<Long>> third = await(20, List.of(2L), 100, deadline);
        assertThat(asked).hasSize(1);
        answer(0, 15);
        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        assertThat(third).isNotDone();
        assertThat(asked).hasSize(2);
        assertThat(asked.get(1).index()).isEqualTo(20);
    }

    /** They are committed, so the client learns at once which members may not have them yet. */
    @Test
    void await_moreWritesOrBytesThanMayWait_areAnsweredAtOnceWithWhoIsMissing() {
        CompletableFuture<List<Long>> large = await(1, List.of(3L, 2L), Long.MAX_VALUE / 2, deadline);
        assertThat(large).isCompletedWithValue(List.of(2L, 3L));
        List<CompletableFuture<List<Long>>> waiting = new ArrayList<>();
        for (int i = 0; i < AckAllTracker.MAX_WAITING; i++) {
            waiting.add(await(1, List.of(2L), 100, deadline));
        }
        assertThat(await(1, List.of(2L), 100, deadline)).isCompletedWithValue(List.of(2L));
        assertThat(ackTracker.waiting()).isEqualTo(AckAllTracker.MAX_WAITING);
        assertThat(ackTracker.waitingBytes()).isEqualTo(100L * AckAllTracker.MAX_WAITING);
        assertThat(ackTracker.notAwaitedTotal()).isEqualTo(2);
        assertThat(waiting).noneMatch(CompletableFuture::isDone);

        answer(0, 1);

        assertThat(waiting).allMatch(CompletableFuture::isDone);
        assertThat(ackTracker.waitingBytes()).isZero();
        assertThat(await(2, List.of(2L), 100, deadline)).isNotDone();
    }

    @Test
    void tick_memberLagsUntilTheDeadline_isNamed() {
        CompletableFuture<List<Long>> write = await(10, List.of(2L), 100, in(Duration.ofMillis(1_800)));
        answer(0, 9);
        ackTracker.onTick(in(Duration.ofMillis(1_700)));
        assertThat(write).as("it has answered").isNotDone();
        answer(1, 9);
        ackTracker.onTick(in(Duration.ofMillis(1_900)));
        assertThat(write).isCompletedWithValue(List.of(2L));
    }

    @Test
    void tick_memberSilentForTwoElectionTimeouts_isNamedAndTheOthersAwaited() {
        CompletableFuture<List<Long>> write = await(10, List.of(2L, 3L), 100, deadline);
        asked.get(0).response.completeExceptionally(new KvException.Failed(KvError.NO_LEADER));
        ackTracker.onTick(in(Duration.ofMillis(1_900)));
        assertThat(write).isNotDone();
        answer(1, 10);
        ackTracker.onTick(in(Duration.ofMillis(2_100)));
        assertThat(write).isCompletedWithValue(List.of(2L));
    }

    @Test
    void await_memberIsBackAfterSilence_isAwaitedAgain() {
        await(10, List.of(2L), 100, deadline);
        asked.get(0).response.completeExceptionally(new KvException.Failed(KvError.NO_LEADER));
        ackTracker.onTick(in(Duration.ofMillis(2_100)));
        CompletableFuture<List<Long>> next = await(11, List.of(2L), 100, deadline);
        assertThat(asked.get(1).timeout())
                .as("one that is back and lags says so in time")
                .isLessThan(ELECTION.dividedBy(4));
        answer(1, 11);
        assertThat(next).isCompletedWithValue(List.of());
    }

    @Test
    void await_writesOfOneClient_leaveSpaceForOthers() {
        for (int i = 0; i < AckAllTracker.MAX_WAITING; i++) {
            ackTracker.await(1, List.of(2L), new AckAllTracker.Caller(TestAdmission.GREEDY, 100, deadline));
        }
        assertThat(await(1, List.of(2L), 100, deadline)).isNotDone();
    }

    @Test
    void close_openWrites_areAnsweredWithWhoIsMissing() {
        CompletableFuture<List<Long>> write = await(10, List.of(2L), 100, deadline);
        ackTracker.close();
        assertThat(write).isCompletedWithValue(List.of(2L));
    }
}
