package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.KVGrpc;
import io.lockstep.node.embedded.ClientLink;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class LeaderLatchTest extends WithCompetingClients {
    LeaderLatchTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    private boolean holds(Compare condition) {
        return keys.commit(Txn.when(condition)).succeeded();
    }

    private static <A> A next(BlockingQueue<A> changes) throws InterruptedException {
        return changes.poll(LONG.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void latches_ofOneClient_leadInTurnAndMayStartAgain() throws InterruptedException {
        LeaderLatch first = keys.latch("l", "first");
        LeaderLatch second = keys.latch("l", "second");
        assertThat(first.term()).isEmpty();
        assertThat(first.start().start().await(Duration.ofSeconds(Long.MAX_VALUE)))
                .isTrue();
        second.start();
        awaitKeys("l/", 2);
        Compare firstTerm = first.term().orElseThrow().leads();

        assertThat(holds(firstTerm)).isTrue();
        assertThat(second.term()).isEmpty();
        assertThat(second.await(Duration.ZERO)).isFalse();
        assertThat(keys.leader("l").map(KeyValue::value)).contains("first");
        first.stop();
        assertThat(first.isRunning() || first.isLeader()).isFalse();
        assertThat(second.await(LONG)).isTrue();
        first.start();
        second.close();
        assertThat(first.await(LONG)).isTrue();
        assertThat(holds(firstTerm)).isFalse();
    }

    @Test
    void revision_ofLatchesAndLeaderships_risesFromLeaderToLeader() throws InterruptedException {
        LeaderLatch latch = keys.latch("l");
        Leadership first = keys.campaign("l", "first", keys.openLease(TTL), LONG);
        latch.start();
        awaitKeys("l/", 2);

        first.close();
        assertThat(latch.await(LONG)).isTrue();
        long second = latch.term().orElseThrow().revision();
        latch.stop();
        Leadership third = keys.campaign("l", "third", keys.openLease(TTL), LONG);

        assertThat(first.revision()).isPositive().isLessThan(second);
        assertThat(third.revision()).isGreaterThan(second);
    }

    @Test
    void revision_ofAReentrantCampaign_isTheOuterOnes() {
        Lease lease = keys.openLease(TTL);
        Leadership outer = keys.campaign("l", "v", lease, LONG);
        keys.put("k", "v");
        Leadership inner = keys.campaign("l", "v", lease, LONG);
        inner.close();
        outer.close();

        assertThat(inner.revision()).isEqualTo(outer.revision());
        assertThat(keys.campaign("l", "v", lease, LONG).revision()).isGreaterThan(outer.revision());
    }

    @Test
    void session_thatWinsACampaign_seesEarlierWrites() {
        Session session = client.session();
        long written = keys.put("k", "v").revision().orElseThrow();

        session.keys().withPrefix(prefix).campaign("l", "v", keys.openLease(TTL), LONG);

        assertThat(session.token().revision()).isGreaterThan(written);
    }

    @Test
    void leader_whoseKeyIsDeleted_leadsAgainInANewTermThatFencesTheOldOne() throws InterruptedException {
        BlockingQueue<Boolean> changes = new LinkedBlockingQueue<>();
        LeaderLatch latch = keys.latch("l").onChange(changes::add).start();
        assertThat(next(changes)).isTrue();
        LeaderLatch.Term old = latch.term().orElseThrow();

        keys.delete(KeyRange.prefix("l/"));

        assertThat(next(changes)).isFalse();
        assertThat(next(changes)).isTrue();
        LeaderLatch.Term current = latch.term().orElseThrow();
        assertThat(current.isLeader() && holds(current.leads())).isTrue();
        assertThat(old.isLeader() || holds(old.leads())).isFalse();
        assertThat(old.revision()).isPositive().isLessThan(current.revision());
    }

    @Test
    void leader_thatIsCutOff_stepsDownBeforeAnotherLeadsAndComesBack() throws InterruptedException {
        ClientLink link = cluster.link(prefix);
        LeaderLatch cutOff = behind(link).latch("l").start();
        assertThat(cutOff.await(LONG)).isTrue();
        link.cut();

        LeaderLatch other = keys.latch("l").start();
        assertThat(other.await(LONG)).isTrue();

        assertThat(cutOff.isLeader()).isFalse();
        assertThat(cutOff.term()).isEmpty();
        link.heal();
        other.stop();
        assertThat(cutOff.await(LONG)).isTrue();
    }

    @Test
    void listener_thatBlocks_holdsUpNoOtherAndMissesNothing() throws InterruptedException {
        CompletableFuture<Void> released = new CompletableFuture<>();
        List<Boolean> slow = new CopyOnWriteArrayList<>();
        BlockingQueue<Boolean> quick = new LinkedBlockingQueue<>();
        LeaderLatch latch = keys.latch("l").onChange(leads -> {
            released.join();
            slow.add(leads);
        });
        assertThat(latch.start().await(LONG)).isTrue();

        latch.onChange(quick::add);
        assertThat(next(quick)).isTrue();
        latch.stop();
        assertThat(next(quick)).isFalse();
        latch.start();
        assertThat(next(quick)).isTrue();
        released.complete(null);

        until(() -> slow.equals(List.of(true, false, true)));
    }

    @Test
    void candidate_thatIsStopped_withdraws() throws InterruptedException {
        assertThat(rival().latch("l").start().await(LONG)).isTrue();
        LeaderLatch latch = keys.latch("l").start();
        awaitKeys("l/", 2);
        Future<Boolean> waiting = inAnotherThread(() -> latch.await(TTL));

        until(() -> {
            latch.stop(); // again and again, since the other thread may not wait yet
            return waiting.isDone();
        });

        awaitKeys("l/", 1);
    }

    @Test
    void start_whileTheClusterIsDown_runsUntilTheClientIsClosed() {
        KvClient down = unanswered();
        LeaderLatch latch = down.keys().latch("l").start();

        assertThat(latch.isRunning()).isTrue();
        assertThat(latch.isLeader()).isFalse();
        down.close();
        assertThat(latch.isRunning()).isFalse();
        assertThat(latch.start().isRunning()).isFalse();
    }

    @Test
    void campaign_thatIsRefused_isTriedAgain() throws InterruptedException {
        LeaderLatch latch = refusedOnce(KVGrpc.getTxnMethod()).latch("l").start();

        assertThat(latch.await(LONG)).isTrue();
    }

    @Test
    void observer_thatIsRefused_endsWithTheReason() throws Exception {
        CompletableFuture<ClientException> ended = new CompletableFuture<>();

        refusedOnce(KVGrpc.getRangeMethod()).observeLeader("l", leader -> {}, ended::complete);

        assertThat(result(ended)).hasMessageContaining("permission denied");
    }

    @Test
    void observer_seesEachLeaderAndItsValues_butNoData() throws InterruptedException {
        keys.put("l/data", "no candidate");
        BlockingQueue<Optional<String>> seen = new LinkedBlockingQueue<>();
        try (Observer observer = keys.observeLeader("l", leader -> seen.add(leader.map(KeyValue::value)))) {
            assertThat(next(seen)).isEmpty();
            Leadership won = keys.campaign("l", "one", keys.openLease(TTL), LONG);
            assertThat(next(seen)).contains("one");
            won.proclaim("uno");
            assertThat(next(seen)).contains("uno");
            assertThat(keys.leader("l").orElseThrow().key()).startsWith("l/");
            won.close();
            assertThat(next(seen)).isEmpty();
            assertThatThrownBy(() -> won.proclaim("late")).hasMessageContaining("election: not leader");
        }
    }
}
