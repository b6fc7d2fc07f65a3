package io.lockstep.node.serve.read;

import static io.lockstep.node.serve.read.SimulatedReads.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.site.SiteRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What the shell adds to {@link ReadRounds}: questions, places, the apply thread. */
class ReadGateTest {
    /** Runs its tasks when the test says so. */
    private static final class Place implements Executor {
        final Queue<Runnable> tasks = new ArrayDeque<>();

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        void run() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }

    private static final SiteRecord FOLLOWS =
            SiteRecord.newBuilder().setRole(SiteRecord.Role.FOLLOWS).setEpoch(7).build();

    private static final int RACES = 20_000;

    /** The shell reads the real clock: no pause ends by itself while a test runs. */
    private static final ReadLimits LIMITS =
            new ReadLimits(100, 5, Duration.ofSeconds(1), Duration.ofHours(1), Duration.ofMinutes(1));

    private final Place one = new Place();
    private final Place other = new Place();
    private Place calling = one;
    private final List<CompletableFuture<ReadPosition>> indexes = new ArrayList<>();
    private final List<CompletableFuture<ReadPosition>> revisions = new ArrayList<>();
    private final StalenessBound bound = new StalenessBound(0.01);
    private final ReadGate gate = new ReadGate(
            new ReadGate.Questions(() -> asked(indexes), () -> asked(revisions)), () -> calling, LIMITS, bound);
    private final long deadline = System.nanoTime() + Duration.ofHours(1).toNanos();

    private static CompletableFuture<ReadPosition> asked(List<CompletableFuture<ReadPosition>> questions) {
        CompletableFuture<ReadPosition> response = new CompletableFuture<>();
        questions.add(response);
        return response;
    }

    private void answerNewest(long index) {
        indexes.get(indexes.size() - 1).complete(new ReadPosition(index, 0));
    }

    @Test
    void standby_sourceIsAskedAtTheSameTime_bothResponsesCount() {
        gate.onSite(FOLLOWS);
        CompletableFuture<Long> read = gate.await(deadline);
        assertThat(List.of(indexes.size(), revisions.size())).containsExactly(1, 1);
        revisions.get(0).complete(new ReadPosition(0, 7));
        gate.onPublished(new ReadPosition(3, 9));
        one.run();
        assertThat(read).as("the index is not known").isNotDone();
        answerNewest(4);
        gate.onPublished(new ReadPosition(4, 6));
        one.run();
        assertThat(read).as("the revision is missing").isNotDone();
        gate.onPublished(new ReadPosition(5, 7));
        one.run();
        assertThat(read).isCompletedWithValue(4L);
    }

    /** What must work for a standby whose source is lost: members, users, its promotion. */
    @Test
    void standby_whatConcernsTheClusterAlone_waitsForNoSource() {
        gate.onSite(FOLLOWS);
        CompletableFuture<Long> ofKeys = gate.await(deadline);
        answerNewest(3);
        gate.onPublished(new ReadPosition(3, 1));
        for (int i = 0; i < 10; i++) {
            CompletableFuture<Long> ofCluster = gate.awaitCluster(deadline);
            gate.onTick(System.nanoTime() + Duration.ofMinutes(2).toNanos(), true);
            answerNewest(3);
            one.run();
            assertThat(ofCluster).isCompletedWithValue(3L);
        }
        assertThat(ofKeys).isNotDone();
        assertThat(revisions).as("questions to the source").hasSize(1);
    }

    /** The source is asked only by a site that follows one. */
    @Test
    void leadingSite_asksNobodyElse() {
        CompletableFuture<Long> read = gate.await(deadline);
        answerNewest(0);
        one.run();
        assertThat(read).isCompleted();
        assertThat(revisions).isEmpty();
    }

    @Test
    void site_changed_whatWasProvenCountsForNothing() {
        gate.onTick(System.nanoTime(), true);
        gate.probe();
        answerNewest(0);
        assertThat(bound.ageMillis()).isNotEqualTo(StalenessBound.UNPROVEN);
        gate.onSite(FOLLOWS);
        assertThat(bound.ageMillis()).isEqualTo(StalenessBound.UNPROVEN);
    }

    @Test
    void round_fails_isRepeated() {
        CompletableFuture<Long> read = gate.await(deadline);
        indexes.get(0).completeExceptionally(new KvException.Failed(KvError.NO_LEADER));
        gate.onTick(System.nanoTime() + Duration.ofMinutes(2).toNanos(), true);
        answerNewest(0);
        one.run();
        assertThat(read).isCompleted();
        assertThat(gate.roundsTotal()).isEqualTo(2);
        assertThat(gate.roundsFailedTotal()).isEqualTo(1);
    }

    /** A busy node asks less often, for more reads at once. */
    @Test
    void responses_areOneTaskAPlaceAndThenTheNextRoundBegins() {
        CompletableFuture<Long> first = gate.await(deadline);
        CompletableFuture<Long> second = gate.await(deadline);
        calling = other;
        CompletableFuture<Long> third = gate.await(deadline);
        answerNewest(0);
        assertThat(first).isNotDone();
        one.run();
        assertThat(first).isCompleted();
        assertThat(indexes).hasSize(2);
        answerNewest(0);
        assertThat(List.of(one.tasks.size(), other.tasks.size())).containsExactly(1, 1);
        CompletableFuture<Long> fourth = gate.await(deadline);
        assertThat(indexes).hasSize(2);
        one.run();
        assertThat(second).isCompleted();
        assertThat(indexes).hasSize(2);
        other.run();
        assertThat(third).isCompleted();
        assertThat(fourth).isNotDone();
        assertThat(indexes).hasSize(3);
    }

    @Test
    void responses_areHeldUp_othersDoNotWaitForThem() {
        var first = gate.await(deadline);
        var second = gate.await(deadline);
        answerNewest(0);
        gate.onTick(System.nanoTime() + Duration.ofMinutes(2).toNanos(), true);
        assertThat(indexes).hasSize(2);
        assertThat(List.of(first, second)).noneMatch(CompletableFuture::isDone);
    }

    /** How far this node is has nothing to do with rounds. */
    @Test
    void awaitApplied_endsWhileResponsesAreHeldUp_beginsNoRound() {
        var first = gate.await(deadline);
        var second = gate.await(deadline);
        answerNewest(0);
        calling = other;
        CompletableFuture<Long> applied = gate.awaitApplied(1, deadline);
        gate.onPublished(new ReadPosition(1, 0));
        other.run();
        assertThat(applied).isCompleted();
        assertThat(indexes).hasSize(1);
        assertThat(List.of(first, second)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void leadershipChanged_nextRoundIsAskedElsewhere() {
        var read = gate.await(deadline);
        gate.onLeadershipChanged();
        assertThat(indexes).hasSize(1);
        one.run();
        assertThat(indexes).hasSize(2);
        assertThat(read).isNotDone();
    }

    @Test
    void awaitRevision_isHere_needsNoRound() {
        gate.onPublished(new ReadPosition(9, 5));
        assertThat(gate.awaitRevision(5, deadline)).isCompleted();
        assertThat(indexes).isEmpty();
        CompletableFuture<?> six = gate.awaitRevision(6, deadline);
        gate.onPublished(new ReadPosition(10, 6));
        one.run();
        assertThat(six).isCompleted();
    }

    @Test
    void awaitApplied_endsWhenTheIndexIs() {
        gate.onPublished(new ReadPosition(9, 5));
        assertThat(gate.awaitApplied(9, deadline)).isCompletedWithValue(9L);
        CompletableFuture<Long> ten = gate.awaitApplied(10, deadline);
        gate.onPublished(new ReadPosition(11, 5));
        one.run();
        assertThat(ten).isCompletedWithValue(10L);
        assertThat(indexes).isEmpty();
    }

    /** The apply thread takes the lock only if it sees that somebody waits. */
    @Test
    void awaitApplied_whileTheIndexIsPublished_isNotMissed() throws Exception {
        ReadGate raced = new ReadGate(
                new ReadGate.Questions(CompletableFuture::new, CompletableFuture::new),
                () -> Runnable::run,
                LIMITS,
                bound);
        AtomicLong wanted = new AtomicLong();
        Thread applying = new Thread(() -> {
            for (long index = 1; index <= RACES; index++) {
                while (wanted.get() < index) {
                    Thread.onSpinWait();
                }
                raced.onPublished(new ReadPosition(index, 0));
            }
        });
        applying.start();
        for (long index = 1; index <= RACES; index++) {
            wanted.set(index);
            assertThat(raced.awaitApplied(index, deadline).get(10, TimeUnit.SECONDS))
                    .isEqualTo(index);
        }
        applying.join();
    }

    @Test
    void round_hasItsIndexApplied_provesWhatWasAcknowledgedAtItsBeginning() {
        StalenessBound.Timestamp before = bound.timestamp();
        gate.onTick(System.nanoTime(), true);
        gate.probe();
        answerNewest(3);
        assertThat(bound.proven()).isNull();
        gate.onPublished(new ReadPosition(3, 1));
        assertThat(bound.proven()).isNotNull();
        assertThat(bound.ageMillis()).isLessThanOrEqualTo(before.ageMillis());
    }

    @Test
    void close_endsReads() {
        CompletableFuture<Long> read = gate.await(deadline);
        gate.close();
        one.run();
        assertThat(refusal(read)).isEqualTo(KvError.STOPPED);
        assertThat(refusal(gate.await(deadline))).isEqualTo(KvError.STOPPED);
    }
}
