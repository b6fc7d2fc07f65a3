package io.lockstep.node.serve.propose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.propose.Proposer.Total;
import io.lockstep.node.serve.propose.ProposerLimits.Admission;
import io.lockstep.node.serve.propose.ProposerLimits.Sending;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.forward.ForwardRequest;
import io.lockstep.proto.forward.ForwardResponse;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProposerTest {
    private static final ProposerLimits LIMITS = limits(100, Duration.ofSeconds(30), 1 << 10);

    private static ProposerLimits limits(int maxPendingCalls, Duration maxQueueWait, int maxBatchBytes) {
        return limits(maxPendingCalls, new Sending(1 << 10, maxQueueWait, maxBatchBytes, 4));
    }

    private static ProposerLimits limits(int maxCalls, Sending sending) {
        return new ProposerLimits(new Admission(maxCalls, 1 << 20, 100), sending, Duration.ofMillis(50));
    }

    private static final ScheduledExecutorService SENDER = Executors.newSingleThreadScheduledExecutor();

    private final FakeLog log = new FakeLog(1);
    private final Proposer proposer = open(log, LIMITS);

    private static Proposer open(FakeLog log, ProposerLimits limits) {
        Proposer proposer = new Proposer(1, 7, limits, log, log, () -> Runnable::run, TestAdmission.control());
        log.serve(proposer);
        proposer.start(SENDER);
        return proposer;
    }

    /** Its sender never saw a leader: otherwise it might be sending the call while the clock ticks. */
    private Proposer openLeaderless() {
        log.loseLeader();
        return open(log, LIMITS);
    }

    @AfterAll
    static void stopSender() {
        SENDER.shutdownNow();
    }

    @AfterEach
    void close() {
        proposer.close();
    }

    private static Command.Builder put() {
        return Command.newBuilder().setPut(PutRequest.getDefaultInstance());
    }

    private CompletableFuture<CommandResult> propose() {
        return proposer.propose(put(), TestAdmission.newClient(), System.nanoTime() + TimeUnit.SECONDS.toNanos(30));
    }

    private static KvException failure(CompletableFuture<CommandResult> call) {
        try {
            call.get(60, TimeUnit.SECONDS);
        } catch (Exception e) {
            return (KvException) e.getCause();
        }
        throw new AssertionError("the call succeeded");
    }

    @Test
    void propose_committed_answersWithItsOwnResult() throws Exception {
        List<CompletableFuture<CommandResult>> calls = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            calls.add(propose());
        }
        for (int i = 0; i < 50; i++) {
            assertThat(calls.get(i).get(60, TimeUnit.SECONDS).counter()).isEqualTo(i + 1);
        }
        assertThat(proposer.pendingCalls()).isZero();
    }

    @Test
    void propose_refusedByTheLog_isSentAgain() throws Exception {
        log.refuse(3);
        assertThat(propose().get(60, TimeUnit.SECONDS).counter()).isEqualTo(1);
        assertThat(log.applied()).containsExactly(1L);
    }

    @Test
    void propose_leaderLostBeforeCommit_isSentAgainInTheNextTermOnce() throws Exception {
        log.hold();
        CompletableFuture<CommandResult> call = propose();
        await().until(() -> log.held() == 1);
        log.loseLeader();
        log.electAgain(0);
        await().until(() -> log.held() == 1);
        log.commitAll();
        assertThat(call.get(60, TimeUnit.SECONDS).term()).isEqualTo(2);
        assertThat(log.applied()).containsExactly(1L);
    }

    @Test
    void propose_leaderLostAfterTheEntrySurvived_isNotSentAgain() throws Exception {
        log.hold();
        CompletableFuture<CommandResult> call = propose();
        await().until(() -> log.held() == 1);
        log.loseLeader();
        assertThat(call).isNotDone();
        log.electAgain(1);
        assertThat(call.get(60, TimeUnit.SECONDS).term()).isEqualTo(1);
        assertThat(log.held()).isZero();
        assertThat(log.applied()).containsExactly(1L);
    }

    @Test
    void propose_committedByAnotherLeader_isAnsweredOnceItIsAppliedHere() throws Exception {
        CompletableFuture<ByteString> response = new CompletableFuture<>();
        log.follow(response);
        CompletableFuture<CommandResult> call = propose();
        await().until(() -> log.forwarded.size() == 1);
        response.complete(ForwardResponse.newBuilder()
                .setOutcome(ForwardResponse.Outcome.COMMITTED)
                .build()
                .toByteString());
        assertThat(call).isNotDone();
        CommandResult applied = new CommandResult(1, 3, 1, Command.getDefaultInstance(), null, () -> {});
        proposer.onApplied(List.of(applied), 1);
        assertThat(call.get(60, TimeUnit.SECONDS)).isSameAs(applied);
    }

    @Test
    void propose_logThrows_laterCallsAreSentAllTheSame() throws Exception {
        await().until(() -> log.announced.get() == 1);
        log.breakOnce();
        CompletableFuture<CommandResult> lost = propose();
        await().until(() -> !log.isBreaking());
        assertThat(propose().get(60, TimeUnit.SECONDS).counter()).isEqualTo(2);
        assertThat(lost)
                .as("whether it happened can't be known before its deadline")
                .isNotDone();
    }

    private CompletableFuture<Void> proposeAccepted() {
        return proposer.proposeAccepted(
                put(), TestAdmission.newClient(), System.nanoTime() + TimeUnit.SECONDS.toNanos(30));
    }

    @Test
    void proposeAccepted_handedToTheLog_answersBeforeItIsCommitted() throws Exception {
        log.hold();
        proposeAccepted().get(60, TimeUnit.SECONDS);
        assertThat(log.applied()).isEmpty();
        log.commitAll();
        await().until(() -> proposer.pendingCalls() == 0);
        assertThat(proposer.total(Total.ACCEPTED_LOST)).isZero();
    }

    @Test
    void proposeAccepted_lostWithItsLeader_isCountedAndNotSentAgain() throws Exception {
        log.hold();
        proposeAccepted().get(60, TimeUnit.SECONDS);
        log.loseLeader();
        log.electAgain(0);
        await().until(() -> proposer.total(Total.ACCEPTED_LOST) == 1);
        assertThat(propose()).as("sent after it, and the only one that comes").isNotNull();
        await().until(() -> log.held() == 1);
        log.commitAll();
        await().until(() -> log.applied().equals(List.of(2L)));
    }

    @Test
    void proposeAccepted_lostAfterItsDeadline_isCountedAsLostAndNotAsUnknown() throws Exception {
        log.hold();
        proposeAccepted().get(60, TimeUnit.SECONDS);
        proposer.onTick(System.nanoTime() + TimeUnit.SECONDS.toNanos(60));
        assertThat(proposer.total(Total.ACCEPTED_UNKNOWN)).isZero();
        log.loseLeader();
        log.electAgain(0);
        await().until(() -> proposer.total(Total.ACCEPTED_LOST) == 1);
    }

    @Test
    void proposeAccepted_neverDecided_isUnknownInTheEnd() throws Exception {
        log.hold();
        proposeAccepted().get(60, TimeUnit.SECONDS);
        proposer.onTick(System.nanoTime() + TimeUnit.MINUTES.toNanos(6));
        await().until(() -> proposer.total(Total.ACCEPTED_UNKNOWN) == 1);
        proposer.onTick(System.nanoTime() + TimeUnit.MINUTES.toNanos(6));
        assertThat(proposer.pendingCalls()).isZero();
    }

    @Test
    void proposeAccepted_noLeader_fails() {
        try (Proposer leaderless = openLeaderless()) {
            CompletableFuture<Void> call = leaderless.proposeAccepted(put(), TestAdmission.newClient(), later());
            leaderless.onTick(System.nanoTime() + 10_000_000_000L);
            assertThatThrownBy(call::join).hasMessageContaining(KvError.NO_LEADER.text());
            assertThat(leaderless.total(Total.ACCEPTED_LOST))
                    .as("nobody was notified that it was accepted")
                    .isZero();
        }
    }

    /** Readers wait for the newest entry, which members do not apply. */
    @Test
    void onMembersChanged_anEmptyEntryFollows() {
        await().until(() -> log.announced.get() == 1);
        proposer.onMembersChanged();
        await().until(() -> log.announced.get() == 2);
    }

    @Test
    void onForwarded_callerWaitsOnlyForAcceptance_answersBeforeItIsCommitted() throws Exception {
        log.hold();
        ForwardRequest request = forwarded(1).setAnswerWhenTaken(true).build();
        ForwardResponse response = ForwardResponse.parseFrom(
                proposer.onForwarded(2, request.toByteString()).get(60, TimeUnit.SECONDS));
        assertThat(response.getOutcome()).isEqualTo(ForwardResponse.Outcome.TAKEN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tick_duringALongCommand_postponesTheDeadlineUntilThatOrTheExtensionEnds(boolean continues) {
        long hour = TimeUnit.HOURS.toNanos(1);
        long start = System.nanoTime();
        log.hold();
        CompletableFuture<CommandResult> call =
                proposer.propose(put(), TestAdmission.newClient(), start + hour, 9 * hour);
        await().until(() -> log.held() == 1);

        log.inLongCommand = true;
        proposer.onTick(start + 5 * hour);
        assertThat(call).isNotDone();

        log.inLongCommand = continues;
        proposer.onTick(start + (continues ? 10 : 7) * hour);
        assertThat(failure(call)).isInstanceOf(KvException.Unknown.class);
    }

    @Test
    void tick_deadlinePassedWhileSent_isUnknown() {
        log.hold();
        CompletableFuture<CommandResult> call = proposer.propose(put(), TestAdmission.newClient(), later());
        await().until(() -> log.held() == 1);
        proposer.onTick(later() + TimeUnit.SECONDS.toNanos(1));
        assertThat(failure(call)).isInstanceOf(KvException.Unknown.class);
        assertThat(failure(call).error()).isEqualTo(KvError.TIMEOUT);
    }

    @Test
    void tick_noLeaderForLongerThanTimeout_failsAndIsNotSentLater() throws Exception {
        try (Proposer leaderless = openLeaderless()) {
            CompletableFuture<CommandResult> call = leaderless.propose(put(), TestAdmission.newClient(), later());
            leaderless.onTick(System.nanoTime() + 10_000_000_000L);
            assertThat(failure(call)).isInstanceOf(KvException.Failed.class);
            assertThat(failure(call).error()).isEqualTo(KvError.NO_LEADER);
            log.electAgain(0);
            leaderless.propose(put(), TestAdmission.newClient(), later()).get(60, TimeUnit.SECONDS);
            assertThat(log.applied()).containsExactly(2L);
        }
    }

    @Test
    void renewal_whileWritesWait_isAdmitted() {
        log.hold();
        for (int i = 0; i < LIMITS.admission().maxCalls(); i++) {
            propose();
        }
        Command.Builder renewal = Command.newBuilder();
        renewal.getRenewLeasesBuilder().addLeases(7);
        proposer.propose(renewal, later());
        assertThat(proposer.total(Total.ADMITTED)).isEqualTo(LIMITS.admission().maxCalls() + 1);
    }

    @Test
    void propose_beyondTheLimit_waitsAndIsSentUnlessCancelled() throws Exception {
        log.hold();
        for (int i = 0; i < LIMITS.admission().maxCalls(); i++) {
            propose();
        }
        propose().cancel(false);
        CompletableFuture<CommandResult> waiting = propose();
        assertThat(proposer.total(Total.ADMITTED)).isEqualTo(100);

        log.commitAll();

        assertThat(waiting.get(60, TimeUnit.SECONDS).counter()).isEqualTo(102);
        assertThat(log.applied()).doesNotContain(101L);
    }

    @Test
    void propose_beyondItsBounds_isRefused() {
        log.hold();
        for (int i = 0; i < 2 * LIMITS.admission().maxCalls(); i++) {
            propose();
        }

        assertThat(failure(propose()).error()).isEqualTo(KvError.TOO_MANY_REQUESTS);
        assertThat(proposer.total(Total.REFUSED)).isEqualTo(1);
    }

    @Test
    void propose_whileEntriesAreInFlight_sendsTheRestOnceTheyAreCommitted() {
        log.hold();
        for (int i = 0; i < 90; i++) {
            propose();
        }
        log.commitAll();
        await().until(() -> log.applied().size() == 90);
        assertThat(log.applied()).doesNotHaveDuplicates();
    }

    private static ForwardRequest.Builder forwarded(long term) {
        return ForwardRequest.newBuilder().setTerm(term).setPatienceMillis(30_000);
    }

    private static ForwardResponse answer(CompletableFuture<ByteString> response) throws Exception {
        return ForwardResponse.parseFrom(response.get(60, TimeUnit.SECONDS));
    }

    private static long soon() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
    }

    private static long later() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    }

    /** Only one entry may be in flight: what follows has to queue. */
    private static Proposer queueing(FakeLog log, Duration maxQueueWait) {
        return open(log, limits(100, new Sending(1 << 10, maxQueueWait, 1 << 10, 1)));
    }

    @Test
    void propose_queuedForTooLongWhileTheLogStandsStill_isRefusedMeanwhile() {
        FakeLog jammed = new FakeLog(1);
        jammed.hold();
        try (Proposer writer = queueing(jammed, Duration.ofMillis(200))) {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            CompletableFuture<CommandResult> first = writer.propose(put(), TestAdmission.newClient(), deadline);
            await().until(() -> jammed.held() == 1);
            CompletableFuture<CommandResult> second = writer.propose(put(), soon());
            assertThat(failure(second).error()).isEqualTo(KvError.TOO_MANY_REQUESTS);
            assertThat(first).isNotDone();
        }
    }

    @Test
    void propose_connectionToTheLeaderBrokeUnderLoad_isAdmittedNextToThoseThatAreLost() {
        FakeLog following = new FakeLog(1);
        following.follow(CompletableFuture.failedFuture(new KvException.Unknown(KvError.TIMEOUT_CONNECTION_LOST)));
        try (Proposer writer = open(following, limits(2_000, Duration.ofSeconds(30), 1 << 10))) {
            int most = writer.pendingLimit();
            for (int i = 0; i < most; i++) {
                writer.propose(put(), TestAdmission.newClient(), later());
            }
            writer.propose(put(), TestAdmission.newClient(), later());
            assertThat(writer.total(Total.ADMITTED)).isEqualTo(most);

            await().until(() -> {
                writer.onTick(System.nanoTime());
                return writer.total(Total.ADMITTED) > most;
            });
        }
    }

    private static CompletableFuture<ByteString> refusal(KvError why) {
        return CompletableFuture.completedFuture(ForwardResponse.newBuilder()
                .setOutcome(ForwardResponse.Outcome.FAILED)
                .setError(why.name())
                .build()
                .toByteString());
    }

    @Test
    void propose_leaderThatIsTooBusyForLong_isRefused() {
        FakeLog following = new FakeLog(1);
        following.follow(refusal(KvError.TOO_MANY_REQUESTS));
        try (Proposer writer = queueing(following, Duration.ofMillis(200))) {
            assertThat(failure(writer.propose(put(), soon())).error()).isEqualTo(KvError.TOO_MANY_REQUESTS);
        }
    }

    @Test
    void propose_callersThatLeft_keepTheirPlacesUntilTheirCommandsAreDone() {
        log.hold();
        List<CompletableFuture<CommandResult>> calls = new ArrayList<>();
        for (int i = 0; i < LIMITS.admission().maxCalls(); i++) {
            calls.add(propose());
        }
        await().until(() -> log.held() > 0);
        int sent = log.held();
        calls.forEach(call -> call.cancel(false));
        proposer.onTick(System.nanoTime());
        assertThat(proposer.pendingCalls())
                .as("those that were not sent are gone")
                .isEqualTo(sent);
        log.commitAll();
        assertThat(proposer.pendingCalls()).isZero();
    }

    @Test
    void propose_callersThatLeftAndTermThatEnded_giveUpTheirPlaces() {
        log.hold();
        CompletableFuture<CommandResult> call = propose();
        await().until(() -> log.held() == 1);
        call.cancel(false);
        assertThat(proposer.pendingCalls()).isEqualTo(1);
        log.loseLeader();
        log.electAgain(0);
        await().until(() -> proposer.pendingCalls() == 0);
        assertThat(log.applied()).isEmpty();
    }

    @Test
    void tick_callerLeftLongAgo_givesUpItsPlace() {
        log.hold();
        CompletableFuture<CommandResult> call = propose();
        await().until(() -> log.held() == 1);
        call.cancel(false);
        proposer.onTick(System.nanoTime() + TimeUnit.MINUTES.toNanos(2));
        assertThat(proposer.pendingCalls()).isZero();
    }

    @Test
    void onForwarded_beyondItsBytes_isRefused() throws Exception {
        log.hold();
        ByteString one = CommandBatch.newBuilder().addCommands(put()).build().toByteString();
        proposer.onForwarded(2, forwarded(1).setCommands(one).build().toByteString());
        ForwardRequest large =
                forwarded(1).setCommands(ByteString.copyFrom(new byte[2 << 10])).build();
        assertThat(answer(proposer.onForwarded(2, large.toByteString())).getError())
                .isEqualTo(KvError.TOO_MANY_REQUESTS.name());
    }

    @Test
    void onStateReplaced_commandsThatWereSent_areUnknown() {
        log.hold();
        CompletableFuture<CommandResult> call = propose();
        await().until(() -> log.held() == 1);
        proposer.onStateReplaced();
        assertThat(failure(call)).isInstanceOf(KvException.Unknown.class);
        log.loseLeader();
        log.electAgain(0);
        assertThat(log.held()).as("what a snapshot may hold is not sent again").isZero();
    }

    @Test
    void close_openCalls_areEnded() {
        log.hold();
        CompletableFuture<CommandResult> call = propose();
        await().until(() -> log.held() == 1);
        proposer.close();
        assertThat(failure(call)).isInstanceOf(KvException.Unknown.class);
        assertThatThrownBy(() -> propose().join())
                .isInstanceOf(CompletionException.class)
                .hasRootCauseInstanceOf(KvException.class);
    }

    /** I16: what was answered happened once, and what was reported as failed did not happen. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void propose_overManyLostLeaders_neverLiesAboutAnOutcome(long seed) {
        FakeLog stormy = new FakeLog(seed);
        Random random = new Random(seed);
        Proposer writer = open(
                stormy,
                new ProposerLimits(
                        new Admission(10_000, 1 << 20, 100),
                        new Sending(1 << 20, Duration.ofSeconds(30), 256, 4),
                        Duration.ofMillis(2)));
        List<CompletableFuture<CommandResult>> calls = new ArrayList<>();
        for (int round = 0; round < 200; round++) {
            if (random.nextInt(3) > 0) {
                stormy.hold();
            }
            for (int i = random.nextInt(8); i >= 0; i--) {
                calls.add(writer.propose(
                        put(), TestAdmission.newClient(), System.nanoTime() + random.nextInt(20_000_000)));
            }
            switch (random.nextInt(4)) {
                case 0 -> stormy.commitAll();
                case 1 -> {
                    stormy.loseLeader();
                    writer.onTick(System.nanoTime());
                    stormy.electAgain();
                }
                case 2 -> stormy.refuse(random.nextInt(3));
                default -> writer.onTick(System.nanoTime());
            }
        }
        stormy.loseLeader();
        stormy.electAgain();
        stormy.commitAll();
        await().until(() -> {
            writer.onTick(System.nanoTime());
            return calls.stream().allMatch(CompletableFuture::isDone);
        });
        writer.close();

        List<Long> applied = stormy.applied();
        assertThat(applied).doesNotHaveDuplicates();
        for (int i = 0; i < calls.size(); i++) {
            CompletableFuture<CommandResult> call = calls.get(i);
            if (!call.isCompletedExceptionally()) {
                assertThat(applied).contains(i + 1L);
            } else if (failure(call) instanceof KvException.Failed) {
                assertThat(applied).as("failed means it did not happen").doesNotContain(i + 1L);
            }
        }
    }
}
