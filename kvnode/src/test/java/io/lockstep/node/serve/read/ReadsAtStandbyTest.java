package io.lockstep.node.serve.read;

import static io.lockstep.node.serve.read.SimulatedReads.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ReadsAtStandbyTest {
    private static final SiteRecord LEADS = SiteRecord.getDefaultInstance();
    private static final SiteRecord FOLLOWS = record(Role.FOLLOWS);

    private final SimulatedReads reads = new SimulatedReads(
            new ReadLimits(100, 1_000, Duration.ofSeconds(1), Duration.ofMillis(1_500), Duration.ofMillis(10)));

    private static SiteRecord record(Role role) {
        return SiteRecord.newBuilder()
                .setRole(role)
                .setEpoch(7)
                .setSource(Site.newBuilder().addEndpoints("http://a1:2379").addEndpoints("http://a2:2379"))
                .build();
    }

    private ReadRound newestAtSource() {
        return Objects.requireNonNull(reads.newest().ofSource(), "the source was not asked");
    }

    @Test
    void read_waitsForTheRevisionOfTheSource() {
        reads.changeSite(FOLLOWS);
        WaitingRead read = reads.read();
        reads.answer(reads.newest(), 3);
        reads.publish(3, 1);
        assertThat(read.response).as("the source may have more").isNotDone();
        reads.answer(newestAtSource(), new ReadPosition(3, 2));
        assertThat(read.response).isNotDone();
        reads.publish(4, 2);
        assertThat(read.response).isCompleted();
    }

    @Test
    void standby_hearsItsSourceAndDoesNotCatchUp_keepsABoundedNumberOfRounds() {
        reads.changeSite(FOLLOWS);
        for (int revision = 2; revision < 1_500; revision++) {
            askSource(reads.read(0, 10), revision);
        }
        WaitingRead patient = askSource(reads.read(), 1_500);

        reads.publish(4, 2);
        assertThat(reads.proven).as("the oldest round is kept").hasSize(1);
        reads.publish(5, 1_500);
        assertThat(reads.proven.size()).isEqualTo(1_001);
        assertThat(patient.response).isCompleted();
    }

    private WaitingRead askSource(WaitingRead read, long revisionThere) {
        reads.answer(reads.newest(), 3);
        reads.answer(newestAtSource(), new ReadPosition(3, revisionThere));
        reads.publish(3, 1);
        reads.pass(20);
        return read;
    }

    /** The yield is committed and not applied here, and the new leader has acknowledged a write before the read arrives. */
    @Test
    void site_yieldsBeforeThePositionIsReached_readAsksTheNewLeader() {
        WaitingRead read = reads.read();
        assertThat(reads.newest().ofSource()).isNull();
        reads.answer(reads.newest(), 5);
        reads.publish(4, 1);
        reads.changeSite(FOLLOWS);
        reads.publish(5, 1);
        assertThat(read.response).as("the write is missing here").isNotDone();
        reads.answer(reads.newest(), 5);
        reads.answer(newestAtSource(), new ReadPosition(5, 2));
        reads.publish(6, 2);
        assertThat(read.response).isCompleted();
        assertThat(reads.proven).hasSize(1);
    }

    @Test
    void site_takesOverWhileReadsWaitForItsSource_answersThem() {
        reads.changeSite(FOLLOWS);
        WaitingRead read = reads.read();
        reads.answer(reads.newest(), 3);
        reads.changeSite(LEADS);
        reads.publish(4, 1);
        assertThat(read.response).isNotDone();
        reads.answer(reads.newest(), 4);
        assertThat(read.response).isCompleted();
    }

    /** What a lost source had acknowledged may never come. */
    @Test
    void site_takesOver_nobodyWaitsForTheRevisionOfItsFormerSource() {
        reads.changeSite(FOLLOWS);
        WaitingRead read = reads.read();
        reads.answer(reads.newest(), 3);
        reads.answer(newestAtSource(), new ReadPosition(3, 1_000));
        reads.publish(3, 1);
        reads.changeSite(LEADS);
        reads.answer(reads.newest(), 4);
        reads.publish(4, 1);
        assertThat(read.response).isCompleted();
    }

    @Test
    void source_isFarAway_roundsDoNotWaitForEachOther() {
        reads.changeSite(FOLLOWS);
        WaitingRead first = reads.read();
        reads.answer(reads.newest(), 1);
        ReadRound firstAtSource = newestAtSource();
        reads.pass(20);
        WaitingRead second = reads.read();
        reads.answer(reads.newest(), 1);
        reads.publish(1, 1);
        reads.answer(newestAtSource(), new ReadPosition(1, 1));
        assertThat(second.response).isCompleted();
        assertThat(first.response).isNotDone();
        reads.answer(firstAtSource, new ReadPosition(1, 1));
        assertThat(first.response).isCompleted();
    }

    @Test
    void source_doesNotAnswer_readsOfTheClusterDo() {
        reads.changeSite(FOLLOWS);
        reads.publish(3, 1);
        WaitingRead ofKeys = reads.read();
        for (int i = 0; i < 50; i++) {
            WaitingRead ofCluster = reads.read(WaitingRead.OF_CLUSTER, 7_000);
            for (int tick = 0; tick < 2; tick++) { // in the first one, a question to the source may end
                reads.pass(20);
                reads.answer(reads.newest(), 3);
            }
            assertThat(ofCluster.response).isCompleted();
        }
        assertThat(ofKeys.response).isNotDone();
    }

    /** As without a leader: the client has time left to ask another member. */
    @Test
    void source_doesNotAnswer_refusesAfterHalfOfTheReadsTime() {
        reads.changeSite(FOLLOWS);
        WaitingRead read = reads.read();
        WaitingRead hurried = reads.read(0, 1_000);
        while (!read.response.isDone()) {
            reads.answer(reads.newest(), 0);
            reads.pass(20);
        }
        assertThat(refusal(read)).isEqualTo(KvError.SOURCE_UNREACHABLE);
        assertThat(refusal(hurried)).isEqualTo(KvError.SOURCE_UNREACHABLE);
        assertThat(reads.nowNanos - read.arrivedNanos)
                .isBetween(
                        Duration.ofMillis(3_480).toNanos(),
                        Duration.ofMillis(3_520).toNanos());
    }

    @Test
    void source_failsAndReturns_readIsAnswered() {
        reads.changeSite(FOLLOWS);
        WaitingRead read = reads.read();
        reads.answer(reads.newest(), 0);
        reads.fail(newestAtSource());
        assertThat(reads.begun).hasSize(1);
        reads.pass(20);
        assertThat(reads.begun).hasSize(2);
        reads.answer(reads.newest(), 0);
        reads.answer(newestAtSource(), ReadPosition.START);
        assertThat(read.response).isCompleted();
    }

    @Test
    void anotherSite_hasTakenOver_readsOfKeysAreSentThere() {
        WaitingRead waiting = reads.read();
        reads.changeSite(record(Role.SUPERSEDED));
        assertThat(refusal(waiting)).isEqualTo(KvError.SITE_SUPERSEDED);
        assertThatThrownBy(reads.read().response::join)
                .hasCauseInstanceOf(KvException.Failed.class)
                .hasMessageEndingWith(": http://a1:2379, http://a2:2379");
        WaitingRead ofCluster = reads.read(WaitingRead.OF_CLUSTER, 7_000);
        reads.answer(reads.newest(), 0);
        assertThat(ofCluster.response).isCompleted();
        assertThat(reads.proven).isEmpty();
    }

    @Test
    void probe_provesNothingWithoutTheSource() {
        reads.changeSite(FOLLOWS);
        reads.rounds.probe();
        reads.settle();
        reads.answer(reads.newest(), 3);
        reads.publish(3, 1);
        assertThat(reads.proven).isEmpty();
        reads.answer(newestAtSource(), new ReadPosition(3, 1));
        assertThat(reads.proven).containsExactly(reads.newest().begun);
    }
}
