package io.lockstep.node.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import io.lockstep.node.raft.RaftLimits;
import io.lockstep.node.raft.group.TestCluster.Member;
import io.lockstep.node.raft.transport.LateRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class RaftGroupTest {
    @TempDir
    Path directory;

    @Test
    void threeMembers_proposals_areCommittedAndAppliedAlikeOnAll() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            cluster.commit("v", 200);
            cluster.awaitSame();
            assertThat(cluster.nodes.get(0).state.values()).hasSize(200).startsWith("v0", "v1");
        }
    }

    @Test
    void firstEntries_arriveAfterTheLogWasCut_onlyTheNewOnesAreAppended() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            cluster.commit("a");
            cluster.awaitSame();
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            follower.group.snapshots().offer().get(1, TimeUnit.MINUTES);
            int count = (int) follower.state.appliedIndex() + 1;

            var response = new LateRequest(leader.config(), follower.config(), leader.group.term())
                    .sendFirstEntries(leader.group.transport, count);

            assertThat(response.get(1, TimeUnit.MINUTES))
                    .isInstanceOfSatisfying(
                            AppendEntriesResponse.class,
                            done -> assertThat(done.getSuccess()).isTrue());
        }
    }

    @Test
    void readIndex_ofTheLeader_holdsWhatWasCommittedBefore() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, 3).withStableLeader().startAll()) {
            for (int round = 0; round < 5; round++) {
                String value = "r" + round;
                cluster.commit(value);
                Member leader = cluster.leader();
                long index = leader.readIndex().get(60, TimeUnit.SECONDS);
                for (Member node : cluster.nodes) {
                    await().until(() -> node.state.appliedIndex() >= index);
                    assertThat(node.state.values()).contains(value);
                }
            }
        }
    }

    /** The others hear of what is committed with the next entry, and may acknowledge it before the leader has begun to apply it. */
    @Test
    void readIndex_leaderAppliesLaterThanTheOthers_holdsWhatTheyHaveApplied() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, 3).withStableLeader().startAll()) {
            cluster.commit("a");
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            AtomicBoolean held = new AtomicBoolean(true);
            AtomicBoolean holds = new AtomicBoolean();
            leader.state.onApply = value -> {
                holds.set(true);
                await().until(() -> !held.get());
            };
            leader.propose("b");
            await().untilTrue(holds);
            leader.propose("c");
            await().until(() -> follower.state.values().contains("c"));
            long index = leader.readIndex().get(60, TimeUnit.SECONDS);
            held.set(false);
            assertThat(index).isGreaterThanOrEqualTo(follower.state.appliedIndex());
        }
    }

    @Test
    void readIndex_ofAFollowerThatTellsItsTerm_needsNobodyElse() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, 3).withStableLeader().startAll()) {
            cluster.commit("a");
            Member leader = cluster.leader();
            Member follower = cluster.follower();
            cluster.nodes.stream()
                    .filter(node -> node != leader && node != follower)
                    .forEach(Member::stop);
            leader.readIndex().get(60, TimeUnit.SECONDS); // looks up who votes
            long term = follower.group.durableTerm();
            long index = leader.group.readIndexFor(follower.id(), term).orElseThrow();
            follower.group.learnCommitted(term, index);
            await().until(() -> follower.state.appliedIndex() >= index);
            assertThat(follower.state.values()).contains("a");
            assertThat(leader.group.readIndexFor(follower.id(), term + 1)).isEmpty();
        }
    }

    @Test
    void propose_committed_isAppliedByAllBeforeTheNextHeartbeat() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            cluster.heartbeat = Duration.ofSeconds(10);
            cluster.electionTimeout = Duration.ofSeconds(50);
            Member leader = cluster.startAll().leader();
            for (String value : List.of("v", "w", "x")) {
                leader.propose(value).get(10, TimeUnit.SECONDS);
                for (Member node : cluster.nodes) {
                    await().atMost(Duration.ofSeconds(4))
                            .until(() -> node.state.values().contains(value));
                }
            }
        }
    }

    @Test
    void member_restartedWithoutFlush_replaysItsLog() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            cluster.commit("a", 50);
            Member follower = cluster.follower();
            follower.stop();
            cluster.commit("b", 50);
            follower.start();
            cluster.commit("c");
            cluster.awaitSame();
            assertThat(follower.state.values()).hasSize(101);
            assertThat(follower.fatals).isEmpty();
        }
    }

    @Test
    void member_thatInstallsASnapshotForLong_needsNoOther() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            cluster.limits = RaftLimits.DEFAULTS.withSnapshotsEvery(1 << 30, 20).withTruncationLag(0);
            cluster.startAll();
            Member follower = cluster.follower();
            follower.stop();
            for (int round = 0; round < 100; round++) {
                cluster.commit("a" + round);
            }
            AtomicInteger written = new AtomicInteger();
            follower.onInstall = () -> {
                for (int more = 0; more < 60; more++) {
                    cluster.commit("b" + written.incrementAndGet());
                }
            };
            follower.start();
            await().atMost(TestCluster.TIMEOUT).until(() -> follower.state.installs > 0);
            cluster.commit("c");
            cluster.awaitSame();
            assertThat(follower.state.installs).isEqualTo(1);
            assertThat(follower.state.values()).hasSize(161);
        }
    }
}
