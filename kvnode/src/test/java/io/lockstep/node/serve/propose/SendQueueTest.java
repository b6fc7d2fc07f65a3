package io.lockstep.node.serve.propose;

import static io.lockstep.node.serve.propose.QueueDriver.HERE;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.propose.PendingCall.Caller;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.forward.ForwardRequest;
import io.lockstep.proto.forward.ForwardResponse;
import io.lockstep.proto.forward.ForwardResponse.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What is sent when, command by command, on simulated time. Numbers are the commands' counters. */
class SendQueueTest {
    private static final long ELSEWHERE = 2;
    private static final long OTHERS_COMMAND = 77;
    private static final List<List<Long>> NOTHING = List.of();

    /** One entry in flight at a time, and a second in the queue at most. */
    private final QueueDriver sender = new QueueDriver(QueueDriver.limits(Duration.ofSeconds(1), 1));

    @BeforeEach
    void announce() {
        assertThat(sender.send()).as("an empty entry of the new term").containsExactly(List.of());
        sender.commit();
    }

    private static KvException failure(CompletableFuture<?> call) {
        assertThat(call).isCompletedExceptionally();
        return (KvException) call.handle((result, failure) -> failure).join();
    }

    private static void assertRefused(PendingCall call, KvError why) {
        assertThat(failure(call.result)).isInstanceOf(KvException.Failed.class);
        assertThat(failure(call.result).error()).isEqualTo(why);
    }

    private static ForwardRequest.Builder request(long term) {
        return ForwardRequest.newBuilder().setTerm(term).setPatienceMillis(30_000);
    }

    private static ForwardResponse answer(ForwardedCommands commands) throws Exception {
        assertThat(commands.response).isCompleted();
        return ForwardResponse.parseFrom(commands.response.join());
    }

    /** Command 1 is in flight and fills the window. */
    private PendingCall jam() {
        PendingCall first = sender.put();
        assertThat(sender.send()).containsExactly(List.of(1L));
        return first;
    }

    @Test
    void next_logIsIdle_sendsAtOnce() {
        sender.put();
        assertThat(sender.send()).containsExactly(List.of(1L));
        assertThat(sender.send()).isEqualTo(NOTHING);
        assertThat(sender.queue.missingBytes()).as("nothing waits").isZero();
    }

    @Test
    void next_entryInFlight_packsTheRestTogether() {
        jam();
        sender.put();
        sender.put();
        assertThat(sender.send()).isEqualTo(NOTHING);
        assertThat(sender.queue.missingBytes()).isPositive();
        sender.commit();
        assertThat(sender.send()).containsExactly(List.of(2L, 3L));
    }

    @Test
    void next_moreThanAnEntryHolds_isSplit() {
        sender.put(30_000, 200 << 10, false);
        sender.put(30_000, 200 << 10, false);
        assertThat(sender.send()).containsExactly(List.of(1L));
        sender.commit();
        assertThat(sender.send()).containsExactly(List.of(2L));
    }

    @Test
    void next_behindALargeEntryThatTakesLong_isSentBeforeItIsRefused() {
        QueueDriver wide = new QueueDriver(QueueDriver.limits(Duration.ofSeconds(1), 4));
        wide.send();
        wide.put(30_000, 900, false);
        assertThat(wide.send()).containsExactly(List.of(1L));
        wide.put();
        assertThat(wide.send()).as("it waits for company").isEqualTo(NOTHING);
        wide.pass(101);
        assertThat(wide.send()).containsExactly(List.of(2L));
    }

    @Test
    void failed_refusedCommands_areSentAgainAfterAPause() {
        sender.put();
        sender.send();
        sender.refuse(KvError.LEADER_CHANGED);
        assertThat(sender.send()).isEqualTo(NOTHING);
        sender.pass(5);
        assertThat(sender.send()).containsExactly(List.of(1L));
    }

    @Test
    void failed_announcement_isSentAgain() {
        sender.leads(HERE, 2);
        for (int i = 0; i < 3; i++) {
            assertThat(sender.send()).containsExactly(List.of());
            sender.refuse(KvError.TOO_MANY_REQUESTS);
            assertThat(sender.send()).isEqualTo(NOTHING);
            sender.pass(5);
        }
        assertThat(sender.send()).containsExactly(List.of());
        assertThat(sender.send()).isEqualTo(NOTHING);
    }

    @Test
    void next_waitedForTooLong_isRefusedAndNotSent() {
        PendingCall first = jam();
        PendingCall second = sender.put(2_000, 0, false);
        sender.pass(1_001);
        assertThat(sender.send()).isEqualTo(NOTHING);
        assertRefused(second, KvError.TOO_MANY_REQUESTS);
        assertThat(first.result).isNotDone();
        sender.commit();
        assertThat(sender.send()).isEqualTo(NOTHING);
    }

    @Test
    void next_waitedForTooLongWhenTheWindowOpens_isRefusedAndNotSent() {
        jam();
        sender.commit(); // the log is known to be fast
        sender.put();
        sender.send();
        PendingCall second = sender.put(2_000, 0, false);
        sender.pass(1_001);
        sender.commit();
        assertThat(sender.send()).isEqualTo(NOTHING);
        assertRefused(second, KvError.TOO_MANY_REQUESTS);
    }

    @Test
    void next_deadlinePassedInTheQueue_failsAndIsNotSent() {
        jam();
        PendingCall late = sender.put(10, 0, false);
        sender.pass(10);
        sender.commit();
        assertThat(sender.send()).isEqualTo(NOTHING);
        assertRefused(late, KvError.TIMEOUT);
    }

    @Test
    void next_logStandsStillForSeconds_aCallWithTimeLeftWaits() {
        jam();
        sender.put(7_000, 0, false);
        sender.pass(3_000);
        assertThat(sender.send()).isEqualTo(NOTHING);
        sender.commit();
        assertThat(sender.send()).containsExactly(List.of(2L));
    }

    @Test
    void next_renewal_overtakesTheQueue() {
        jam();
        sender.put();
        PendingCall renewal = new PendingCall(3, new byte[0], 1, sender.put().caller);
        renewal.renewsLeases = true;
        sender.queue.add(renewal);
        sender.commit();
        assertThat(sender.next().get(0).proposals()).hasSize(3).startsWith(renewal);
    }

    @Test
    void next_cancelledInTheQueue_isNotSent() {
        jam();
        sender.put().result.cancel(false);
        sender.put();
        sender.commit();
        assertThat(sender.send()).containsExactly(List.of(3L));
    }

    @Test
    void next_leaderThatDoesNotAnswer_isSentNoMoreThanAWindow() {
        sender.leads(ELSEWHERE, 2);
        PendingCall first = jam();
        PendingCall second = sender.put(2_000, 0, false);
        sender.pass(1_001);
        assertThat(sender.send()).isEqualTo(NOTHING);
        assertRefused(second, KvError.TOO_MANY_REQUESTS);
        assertThat(first.result).isNotDone();
    }

    @Test
    void next_leaderThatIsNotReadyForLong_isAskedAgainAndAgain() {
        sender.leads(ELSEWHERE, 2);
        PendingCall call = sender.put();
        for (int i = 0; i < 1_000; i++) {
            assertThat(sender.send()).containsExactly(List.of(1L));
            sender.refuse(KvError.NO_LEADER);
            sender.pass(5);
        }
        assertThat(call.result).isNotDone();
    }

    @Test
    void next_leaderThatIsTooBusyForLong_isGivenUp() {
        sender.leads(ELSEWHERE, 2);
        PendingCall call = sender.put();
        while (!sender.send().isEmpty()) {
            sender.refuse(KvError.TOO_MANY_REQUESTS);
            sender.pass(5);
        }
        assertRefused(call, KvError.TOO_MANY_REQUESTS);
    }

    @Test
    void next_queuedWhileNobodyLed_isSentHoweverLongThatTook() {
        sender.leads(0, 1);
        sender.put();
        for (int i = 0; i < 1_000; i++) {
            assertThat(sender.send()).isEqualTo(NOTHING);
            sender.pass(5);
        }
        sender.leads(ELSEWHERE, 2);
        assertThat(sender.send()).containsExactly(List.of(1L));
    }

    @Test
    void next_memberReturnedToOlderSoftware_refusesWhatItCannotExecute() {
        sender.level(new ClusterFeatureLevel(1, List.of(io.lockstep.proto.log.MemberRecord.getDefaultInstance())));
        PendingCall newer = new PendingCall(
                9, new byte[1], FeatureLevel.FLOOR + 1, new Caller(Runnable::run, 0, Long.MAX_VALUE, null));
        sender.queue.add(newer);
        assertThat(sender.send()).isEqualTo(NOTHING);
        assertRefused(newer, KvError.NOT_ALL_UPDATED);
    }

    @Test
    void accepted_isAnsweredWhenTheLogHasIt() {
        PendingCall call = sender.putAccepted();
        assertThat(call.caller.accepted()).isNotDone();
        sender.send();
        assertThat(call.caller.accepted()).isCompleted();
    }

    @Test
    void accepted_nothingComesBackFromTheLog_isAnsweredInTheQueueAndNeverRefusedThere() throws Exception {
        jam();
        PendingCall own = sender.putAccepted();
        ForwardedCommands others = sender.forwarded(request(1).setAnswerWhenTaken(true), OTHERS_COMMAND);
        sender.pass(19);
        sender.send();
        assertThat(own.caller.accepted()).isNotDone();
        sender.pass(1);
        sender.send();
        assertThat(own.caller.accepted()).isCompleted();
        assertThat(answer(others).getOutcome()).isEqualTo(Outcome.TAKEN);

        sender.put(); // by somebody who was notified
        sender.pass(900);
        sender.commit();
        assertThat(sender.send()).containsExactly(List.of(2L, OTHERS_COMMAND, 3L));
    }

    @Test
    void accepted_waitsForTooLong_staysWhileOthersAreRefused() {
        jam();
        sender.putAccepted();
        sender.pass(20);
        sender.send();
        PendingCall behind = sender.put(2_000, 0, false);
        sender.pass(1_001);
        sender.send();
        assertRefused(behind, KvError.TOO_MANY_REQUESTS);
        sender.commit();
        assertThat(sender.send()).containsExactly(List.of(2L));
    }

    /** The caller may have written the same key since: that must not be overwritten. */
    @Test
    void accepted_refusedByTheLogAfterItsResponse_isLostAndNotSentAgain() {
        PendingCall call = sender.putAccepted();
        sender.send();
        sender.refuse(KvError.LEADER_CHANGED);
        assertRefused(call, KvError.LEADER_CHANGED);
        sender.pass(5);
        assertThat(sender.send()).isEqualTo(NOTHING);
    }

    @Test
    void accepted_inTheQueueOfALeaderThatIsLost_isNotSentInTheNextTerm() {
        jam();
        PendingCall own = sender.putAccepted();
        sender.forwarded(request(1).setAnswerWhenTaken(true), OTHERS_COMMAND);
        sender.pass(20);
        sender.send();
        sender.leads(0, 1);
        sender.send();
        sender.leads(HERE, 2);
        assertThat(sender.send()).as("the announcement").containsExactly(List.of());
        assertThat(sender.send()).isEqualTo(NOTHING);
        assertRefused(own, KvError.LEADER_CHANGED);
    }

    @Test
    void accepted_whileATransferOfLeadershipFails_isSentInTheSameTerm() {
        jam();
        sender.putAccepted();
        sender.forwarded(request(1).setAnswerWhenTaken(true), OTHERS_COMMAND);
        sender.pass(20);
        sender.send();
        sender.leads(0, 1);
        assertThat(sender.send()).isEqualTo(NOTHING);
        sender.leads(HERE, 1);
        sender.commit();
        assertThat(sender.send()).containsExactly(List.of(2L, OTHERS_COMMAND));
    }

    /** Another leader gives one response for all commands of a request. */
    @Test
    void accepted_betweenOthers_isForwardedApart() {
        sender.leads(ELSEWHERE, 2);
        sender.put();
        sender.putAccepted();
        sender.put();
        assertThat(sender.send()).containsExactly(List.of(1L, 3L), List.of(2L));
    }

    @Test
    void forwarded_committed_isAnswered() throws Exception {
        ForwardedCommands commands = sender.forwarded(request(1), OTHERS_COMMAND);
        assertThat(sender.send()).containsExactly(List.of(OTHERS_COMMAND));
        assertThat(commands.response).isNotDone();
        sender.commit();
        assertThat(answer(commands).getOutcome()).isEqualTo(Outcome.COMMITTED);
    }

    @Test
    void forwarded_ofAnotherTermOrToAFollower_isRefusedAsNotAppended() throws Exception {
        ForwardedCommands old = sender.forwarded(request(9), OTHERS_COMMAND);
        assertThat(sender.send()).isEqualTo(NOTHING);
        assertThat(answer(old).getOutcome()).isEqualTo(Outcome.FAILED);
        sender.leads(ELSEWHERE, 9);
        ForwardedCommands misdirected = sender.forwarded(request(9), OTHERS_COMMAND);
        assertThat(sender.send()).isEqualTo(NOTHING);
        assertThat(answer(misdirected).getOutcome()).isEqualTo(Outcome.FAILED);
    }

    @Test
    void forwarded_nobodyWaitsAnyMore_isRefusedAndNotSent() throws Exception {
        jam();
        ForwardedCommands unwanted = sender.forwarded(request(1).setPatienceMillis(1), OTHERS_COMMAND);
        sender.pass(10);
        sender.commit();
        assertThat(sender.send()).isEqualTo(NOTHING);
        assertThat(answer(unwanted).getOutcome()).isEqualTo(Outcome.FAILED);
        assertThat(answer(unwanted).getError()).isEqualTo(KvError.TIMEOUT.name());
    }

    @Test
    void end_whileARefusalIsOnItsWay_isCertainAllTheSame() {
        PendingCall call = new PendingCall(1, new byte[0], 1, new Caller(later -> {}, 0, 0, null));
        call.refuse(KvError.TOO_MANY_REQUESTS);
        call.end(KvError.TIMEOUT, KvError.TIMEOUT);
        assertThat(failure(call.result)).isInstanceOf(KvException.Failed.class);
    }
}
