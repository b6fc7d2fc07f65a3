package io.lockstep.node.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.RaftStatus;
import io.lockstep.node.raft.group.TestCluster.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the calls of clients are decided by: who leads, as each member is told. */
@Tag("full")
@Tag("core")
class LeadershipTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    @Test
    void leadership_ofThreeMembers_isTheSameLeaderAndTermOnEach() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, 3).withStableLeader().startAll()) {
            Member leader = cluster.leader();
            cluster.commit("a");
            for (Member node : cluster.nodes) {
                await().atMost(TIMEOUT)
                        .until(() -> node.group.leadership().isKnown()
                                && node.group.leadership().term() == leader.leaderTerm);
                RaftLeadership known = node.group.leadership();
                assertThat(known.leaderId()).isEqualTo(leader.group.leadership().leaderId());
                assertThat(known.self()).isEqualTo(node == leader);
                assertThat(node.group.term()).isEqualTo(known.term());
            }
        }
    }

    @Test
    void leadership_leaderWithoutItsFollowers_knowsNobody() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            cluster.commit("a");
            Member leader = cluster.leader();
            cluster.nodes.stream().filter(node -> node != leader).forEach(Member::stop);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(leader.group.leadership())
                            .extracting(RaftLeadership::isKnown, RaftLeadership::self)
                            .isEqualTo(List.of(false, false)));
        }
    }

    @Test
    void leadership_followerWithoutOthers_knowsNobody() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            cluster.commit("a");
            Member follower = cluster.follower();
            await().atMost(TIMEOUT).until(() -> follower.group.leadership().isKnown());
            cluster.nodes.stream().filter(node -> node != follower).forEach(Member::stop);
            await().atMost(TIMEOUT).until(() -> !follower.group.leadership().isKnown());
            assertThat(follower.group.leadership().self()).isFalse();
        }
    }

    @Test
    void leader_thatStops_knowsItsSuccessorFirst() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, 3).withStableLeader().startAll()) {
            cluster.commit("a");
            Member leader = cluster.leader();
            RaftGroup group = leader.group;
            long term = group.term();
            long lastIndex = group.status().lastLogIndex();
            leader.stop();
            assertThat(group.leadership().term()).isEqualTo(term + 1);
            assertThat(group.heardCommitIndex())
                    .as("the successor's commit index")
                    .isGreaterThan(lastIndex);
        }
    }

    @Test
    void leader_thatStopsWithoutAMajority_awaitsNoSuccessor() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 4)) {
            cluster.electionTimeout = TestCluster.TIMEOUT.multipliedBy(2);
            cluster.startAll().commit("a");
            Member leader = cluster.leader();
            cluster.nodes.stream().filter(node -> node != leader).limit(2).forEach(Member::stop);

            assertThat(CompletableFuture.runAsync(leader::stop)).succeedsWithin(TestCluster.TIMEOUT);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void leader_thatCrashes_isReplacedInOneTermWithoutTheElectionTimeout(int size) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, size)) {
            cluster.electionTimeout = TestCluster.TIMEOUT.multipliedBy(2);
            cluster.startAll().commit("a");
            cluster.awaitSame();
            Member leader = cluster.leader();
            long term = leader.leaderTerm;

            leader.group.transport.close(); // JRaft would otherwise hand over as it stops
            leader.group.abandon();

            assertThat(cluster.leader().leaderTerm).isEqualTo(term + 1);
        }
    }

    @Test
    void leader_whileNoMemberCanListen_stays() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
            cluster.commit("a");
            long term = cluster.leader().group.term();
            CountDownLatch busy = new CountDownLatch(1);
            cluster.nodes.forEach(node -> EventLoops.hold(node.group.sender(), busy));
            Thread.sleep(2_400);
            busy.countDown();
            cluster.commit("b");
            assertThat(cluster.leader().group.term()).isEqualTo(term);
        }
    }

    @Test
    void leadership_closedGroup_knowsNobody() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
            RaftGroup group = cluster.leader().group;
            assertThat(group.leadership().self()).isTrue();
            group.close();
            assertThat(group.leadership().isKnown()).isFalse();
            assertThat(group.status().role()).isEqualTo(RaftStatus.Role.STOPPED);
        }
    }

    @Test
    void applyLag_appliedMember_isNothing() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, 3).withStableLeader().startAll()) {
            cluster.commit("a", 50);
            for (Member node : cluster.nodes) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(node.group.applyLag()).isZero());
            }
        }
    }
}
