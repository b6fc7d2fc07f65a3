package io.lockstep.node.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.raft.RaftLimits;
import io.lockstep.node.raft.group.TestCluster.Member;
import io.lockstep.node.raft.snapshot.SnapshotFiles;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What JRaft reads again at a start, of a state that is newer than the newest snapshot. */
@Tag("full")
class StartingPointTest {
    @TempDir
    Path directory;

    @Test
    void member_withFlushedState_isGivenOnlyWhatComesAfterIt() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
            Member member = cluster.nodes.get(0);
            cluster.commit("a", 50);
            member.state.flush();
            cluster.commit("b", 5);
            member.stop();
            member.start();
            cluster.commit("c");
            assertThat(member.state.values()).hasSize(56).startsWith("a0").endsWith("b4", "c");
            assertThat(member.state.skipped).isZero();
        }
    }

    @Test
    void members_withTheirConfigurationBehindTheCut_goOnTogether() throws Exception {
        TestCluster cluster = new TestCluster(directory, 3);
        cluster.limits = RaftLimits.DEFAULTS.withTruncationLag(1);
        try (cluster) {
            cluster.startAll();
            for (int round = 0; round < 3; round++) {
                cluster.commit("r" + round + "-", 20);
                cluster.awaitSame();
                for (Member node : cluster.nodes) {
                    node.saveSnapshot();
                }
            }
            cluster.commit("after", 20);
            cluster.awaitSame();
            for (Member node : cluster.nodes) {
                node.state.flush();
                node.stop();
            }
            cluster.startAll();
            cluster.commit("again", 20);
            cluster.awaitSame();
            for (Member node : cluster.nodes) {
                assertThat(node.state.values()).hasSize(100);
                assertThat(node.state.skipped).isZero();
                assertThat(node.fatals).isEmpty();
            }
        }
    }

    @Test
    void snapshot_askedForBeforeAnythingWasApplied_leavesTheLogThatNoSnapshotHas() throws Exception {
        TestCluster cluster = new TestCluster(directory, 3);
        cluster.limits = RaftLimits.DEFAULTS.withTruncationLag(1);
        try (cluster) {
            cluster.startAll();
            cluster.commit("a", 40);
            cluster.awaitSame();
            for (Member node : cluster.nodes) {
                node.state.flush();
                node.stop();
            }
            Member alone = cluster.nodes.get(0);
            alone.start();
            alone.group.snapshots().save().get(20, TimeUnit.SECONDS);
            alone.stop();
            cluster.startAll();
            cluster.commit("b", 5);
            cluster.awaitSame();
            assertThat(alone.state.values()).hasSize(45);
        }
    }

    @Test
    void member_startedOften_countsWhatIsInTheLogTowardsItsSnapshot() throws Exception {
        TestCluster cluster = new TestCluster(directory, 1);
        cluster.limits = RaftLimits.DEFAULTS.withSnapshotsEvery(1 << 30, 40);
        try (cluster) {
            cluster.startAll();
            Member member = cluster.nodes.get(0);
            for (int round = 0; round < 4; round++) {
                cluster.commit("r" + round + "-", 12);
                member.state.flush();
                member.stop();
                member.start();
            }
            cluster.commit("last");
            await().atMost(TestCluster.TIMEOUT)
                    .until(() -> SnapshotFiles.newestIn(member.config().snapshotDirectory())
                            .isPresent());
        }
    }

    @Test
    void close_whileTheStateIsFlushed_waitsForThat() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
            Member member = cluster.nodes.get(0);
            cluster.commit("a", 5);
            CountDownLatch begun = new CountDownLatch(1);
            AtomicBoolean flushed = new AtomicBoolean();
            member.state.onFlush = () -> {
                begun.countDown();
                // Longer than a close that does not wait.
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(2));
                flushed.set(true);
            };
            member.group.snapshots().save();
            begun.await();
            member.stop();
            assertThat(flushed).isTrue();
        }
    }
}
