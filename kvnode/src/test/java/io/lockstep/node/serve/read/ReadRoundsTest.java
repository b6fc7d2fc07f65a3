package io.lockstep.node.serve.read;

import static io.lockstep.node.serve.read.SimulatedReads.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadRoundsTest {
    private final SimulatedReads reads = new SimulatedReads();

    /**
     * etcd #20418, #21375: linearizable reads were stale after a pause, or if a request was repeated while the leader
     * changed. Here a read never joins a round that has started, each attempt is a new round, and responses to older ones
     * are ignored.
     */
    @Test
    void read_whileARoundIsInFlight_joinsTheNext() {
        WaitingRead first = reads.read();
        WaitingRead second = reads.read();
        WaitingRead third = reads.read();
        assertThat(reads.begun).hasSize(1);
        reads.answer(reads.begun.get(0), 0);
        assertThat(first.response).isCompletedWithValue(0L);
        assertThat(second.response)
                .as("its round may have begun before it arrived")
                .isNotDone();
        assertThat(reads.begun).hasSize(2);
        reads.answer(reads.begun.get(1), 0);
        assertThat(second.response).isCompleted();
        assertThat(third.response).isCompleted();
    }

    /** The gate reads the list while other threads use the rounds. */
    @Test
    void takeOpened_thereWasNone_listIsNotFilledLater() {
        ReadRounds rounds = new ReadRounds(ReadLimits.of(Duration.ofSeconds(1)), 0);
        List<ReadRound> taken = rounds.takeOpened();
        rounds.add(new WaitingRead(0, 1, WaitingRead.NEWEST, Runnable::run), 3);
        rounds.published(new ReadPosition(3, 1));
        assertThat(taken).isEmpty();
        assertThat(rounds.takeOpened()).hasSize(1);
    }

    @Test
    void read_indexIsNotApplied_waitsForItAndNotForMore() {
        reads.publish(4, 2);
        WaitingRead read = reads.read();
        reads.answer(reads.newest(), 6);
        reads.publish(5, 2);
        assertThat(read.response).isNotDone();
        reads.publish(6, 2);
        assertThat(read.response).isCompletedWithValue(6L);
    }

    /** As a follower whose disk is slow: each round finds an index that is applied long after the round would be given up. */
    @Test
    void read_stateAlwaysLagsByMoreThanARoundMayTake_isAnswered() {
        List<WaitingRead> all = new ArrayList<>();
        for (int second = 0; second < 20; second++) {
            all.add(reads.read());
            reads.answer(reads.newest(), 100 + second);
            reads.publish(100 + second - 3, 1);
            reads.pass(1_000);
        }
        assertThat(reads.begun).as("one round a read, and none is repeated").hasSize(20);
        assertThat(all.subList(0, 17))
                .allSatisfy(read -> assertThat(read.response).isCompleted());
        assertThat(all.subList(17, 20))
                .allSatisfy(read -> assertThat(read.response).isNotDone());
    }

    @Test
    void round_indexOfTheLastIsNotApplied_doesNotWaitForIt() {
        reads.read();
        reads.answer(reads.newest(), 6);
        WaitingRead second = reads.read();
        assertThat(reads.begun).as("pause between two rounds").hasSize(1);
        reads.pass(20);
        assertThat(reads.begun).hasSize(2);
        reads.answer(reads.newest(), 5);
        reads.publish(5, 1);
        assertThat(second.response).isCompletedWithValue(5L);
    }

    @Test
    void rounds_tooManyAreNotApplied_noneBegins() {
        for (int i = 0; i < 6; i++) {
            reads.read();
            reads.pass(20);
            reads.answer(reads.newest(), 6 + i);
        }
        assertThat(reads.begun).hasSize(5);
        reads.publish(6, 1);
        reads.pass(20);
        assertThat(reads.begun).hasSize(6);
    }

    @Test
    void leadershipChanged_responseOfTheOldRound_opensNothing() {
        WaitingRead read = reads.read();
        reads.changeLeader();
        assertThat(reads.begun).hasSize(2);
        reads.answer(reads.begun.get(0), 0);
        assertThat(read.response).isNotDone();
        reads.answer(reads.begun.get(1), 0);
        assertThat(read.response).isCompleted();
    }

    @Test
    void leadershipChanged_indexIsKnown_readNeedsNoNewOne() {
        WaitingRead read = reads.read();
        reads.answer(reads.newest(), 3);
        reads.hasLeader = false;
        reads.changeLeader();
        reads.pass(5_000);
        assertThat(reads.begun).hasSize(1);
        reads.publish(3, 1);
        assertThat(read.response).isCompletedWithValue(3L);
    }

    @Test
    void round_failed_isRepeatedAfterAPause() {
        WaitingRead read = reads.read();
        reads.fail(reads.newest());
        assertThat(read.response).isNotDone();
        assertThat(reads.begun).hasSize(1);
        reads.pass(20);
        assertThat(reads.begun).hasSize(2);
        reads.answer(reads.newest(), 0);
        assertThat(read.response).isCompleted();
        assertThat(reads.rounds.failedTotal()).isEqualTo(1);
        assertThat(reads.rounds.begunTotal()).isEqualTo(2);
    }

    @Test
    void round_neverAnswered_isAbandonedForANewOne() {
        WaitingRead read = reads.read();
        reads.pass(1_500);
        assertThat(reads.begun).hasSize(1);
        reads.pass(20);
        assertThat(reads.begun).hasSize(2);
        reads.answer(reads.begun.get(0), 0);
        assertThat(read.response).isNotDone();
        reads.answer(reads.begun.get(1), 0);
        assertThat(read.response).isCompleted();
    }

    @Test
    void tick_deadlinePassed_refusesWithTimeout() {
        WaitingRead inFlight = reads.read(0, 1_000);
        WaitingRead next = reads.read(0, 1_000);
        reads.pass(980);
        assertThat(next.response).isNotDone();
        reads.pass(20);
        assertThat(refusal(inFlight)).isEqualTo(KvError.TIMEOUT);
        assertThat(refusal(next)).isEqualTo(KvError.TIMEOUT);
    }

    @Test
    void tick_noLeader_refusesAfterHalfOfTheReadsTime() {
        reads.hasLeader = false;
        WaitingRead read = reads.read(0, 7_000);
        WaitingRead hurried = reads.read(0, 1_000);
        reads.pass(3_480);
        assertThat(read.response).isNotDone();
        assertThat(refusal(hurried)).as("its deadline came first").isEqualTo(KvError.NO_LEADER);
        reads.pass(20);
        assertThat(refusal(read)).isEqualTo(KvError.NO_LEADER);
    }

    @Test
    void tick_leaderLostWhileTheReadWaits_waitsForTheNext() {
        WaitingRead read = reads.read(0, 7_000);
        reads.pass(4_000);
        reads.hasLeader = false;
        reads.pass(1_400);
        assertThat(read.response).isNotDone();
        reads.hasLeader = true;
        reads.pass(20);
        reads.answer(reads.newest(), 0);
        assertThat(read.response).isCompleted();
    }

    @Test
    void tick_deadlinePassedBeforeTheIndexIsApplied_refusesWithTimeout() {
        WaitingRead read = reads.read(0, 5_000);
        reads.answer(reads.newest(), 3);
        reads.pass(4_980);
        assertThat(read.response).isNotDone();
        reads.pass(20);
        assertThat(refusal(read)).isEqualTo(KvError.TIMEOUT);
    }

    @Test
    void tick_readsThatNobodyWaitsFor_makeSpaceForOthers() {
        for (int i = 0; i < 100; i++) {
            reads.read().response.cancel(false);
        }
        assertThat(refusal(reads.read())).isEqualTo(KvError.TOO_MANY_REQUESTS);
        reads.pass(20);
        assertThat(reads.read().response).isNotDone();
    }

    @Test
    void read_moreThanMayWait_isRefused() {
        for (int i = 0; i < 100; i++) {
            reads.read();
        }
        assertThat(refusal(reads.read())).isEqualTo(KvError.TOO_MANY_REQUESTS);
        reads.answer(reads.newest(), 0);
        assertThat(reads.read().response).isNotDone();
    }

    @Test
    void stop_endsAllReadsAndRefusesLaterOnes() {
        WaitingRead unapplied = reads.read();
        reads.answer(reads.newest(), 9);
        reads.pass(20);
        WaitingRead inFlight = reads.read();
        WaitingRead next = reads.read();
        reads.rounds.stop();
        reads.settle();
        assertThat(List.of(unapplied, inFlight, next, reads.read()))
                .allSatisfy(read -> assertThat(refusal(read)).isEqualTo(KvError.STOPPED));
    }

    @Test
    void revision_isPublished_endsTheReadBeforeItsRound() {
        reads.publish(5, 5);
        WaitingRead six = reads.read(6, 7_000);
        WaitingRead eight = reads.read(8, 7_000);
        reads.publish(7, 7);
        assertThat(six.response).isCompleted();
        assertThat(eight.response).isNotDone();
        reads.publish(8, 8);
        assertThat(eight.response).isCompleted();
        reads.answer(reads.newest(), 8);
        assertThat(reads.rounds.awaitsState()).isFalse();
    }

    @Test
    void revision_stillMissingWhenTheRoundEnds_isRefusedAsFuture() {
        reads.publish(5, 5);
        WaitingRead six = reads.read(6, 7_000);
        reads.answer(reads.newest(), 5);
        assertThat(refusal(six)).isEqualTo(KvError.FUTURE_REVISION);
        assertThatThrownBy(six.response::join).hasCauseInstanceOf(KvException.Rejected.class);
    }

    @Test
    void revision_nobodyWaitsForIt_isForgotten() {
        reads.read(Long.MAX_VALUE, 7_000).response.cancel(false);
        assertThat(reads.rounds.awaitsState()).isTrue();
        reads.pass(20);
        assertThat(reads.rounds.awaitsState()).isFalse();
    }

    /** How the members ask each other how far they are: nobody has to lead. */
    @Test
    void index_isGiven_needsNoRound() {
        reads.hasLeader = false;
        WaitingRead reached = new WaitingRead(reads.nowNanos, reads.nowNanos + 1_000_000_000L, 0, Runnable::run);
        WaitingRead missed = new WaitingRead(reads.nowNanos, reads.nowNanos + 1_000_000_000L, 0, Runnable::run);
        reads.rounds.add(reached, 3);
        reads.rounds.add(missed, 4);
        reads.publish(3, 1);
        assertThat(reached.response).isCompletedWithValue(3L);
        reads.pass(1_000);
        assertThat(refusal(missed)).isEqualTo(KvError.TIMEOUT);
        assertThat(reads.begun).isEmpty();
        assertThat(reads.rounds.awaitsState()).isFalse();
    }

    @Test
    void probe_nobodyReads_runsARoundThatProvesItsBeginning() {
        reads.rounds.probe();
        reads.settle();
        reads.answer(reads.newest(), 3);
        assertThat(reads.proven).isEmpty();
        reads.publish(3, 1);
        assertThat(reads.proven).containsExactly(reads.newest().begun);
    }

    @Test
    void probe_nobodyLeads_runsNoRound() {
        reads.hasLeader = false;
        reads.pass(20);
        reads.rounds.probe();
        reads.pass(20);
        assertThat(reads.begun).isEmpty();
    }

    @Test
    void probe_answeredAfterItWasAbandoned_provesNothing() {
        reads.rounds.probe();
        reads.settle();
        reads.changeLeader();
        reads.answer(reads.newest(), 0);
        assertThat(reads.proven).isEmpty();
    }
}
