package io.lockstep.node.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Uninterruptibles;
import io.lockstep.node.base.loops.TestLoops;
import io.lockstep.node.raft.LeadershipListener;
import io.lockstep.node.raft.MemberChange;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.RaftCallbacks;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.group.TestCluster.Member;
import io.lockstep.node.raft.latency.SlowPart;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members, whose writes to the log or whose apply threads hang until the test releases them. */
@Tag("full")
class StalledMemberTest {
    private static final String SLOW_LOG = "writes to the Raft log hang or are very slow";

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final Map<Member, CompletableFuture<Void>> hungLogs = new ConcurrentHashMap<>();
    private final Map<Member, String> stalls = new ConcurrentHashMap<>();
    private final Set<Member> slowLogs = ConcurrentHashMap.newKeySet();
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new TestCluster(directory, 3, 0x57a11);
        for (Member member : cluster.nodes) {
            member.state = new FileState(member.directory.resolve("state"));
            RaftCallbacks plain = member.callbacks();
            RaftMetrics disk = new RaftMetrics() {
                @Override
                public void logWrite(long nanos, int entries) {
                    if (slowLogs.contains(member)) {
                        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(300));
                    }
                    hungLogs.getOrDefault(member, CompletableFuture.completedFuture(null))
                            .join();
                }
            };
            RaftCallbacks callbacks =
                    new RaftCallbacks(plain.state(), new Stalls(member, plain.listener()), plain.fatal(), disk);
            member.group = RaftGroup.start(member.config(), TestLoops.CLIENTS, callbacks);
        }
        cluster.commit("before");
    }

    @AfterEach
    void stop() {
        release.complete(null);
        cluster.close();
    }

    @Test
    void leader_whoseLogIsOnlySlow_isNamedAndFollows() {
        Member slow = cluster.leader();
        slowLogs.add(slow);
        until(() -> {
            cluster.commit("slow");
            return cluster.leader() != slow
                    && cluster.leader().group.latencies().slowParts().stream()
                            .anyMatch(part -> part.memberId() == slow.id() && part.kind() == SlowPart.Kind.DISK);
        });
        until(() -> slow.group.leadership().isKnown());
        assertThat(stalls.getOrDefault(slow, "")).isEmpty();
    }

    @Test
    void follower_withALongLogToApply_isNoSuccessorUntilItIsDone() throws Exception {
        Member leader = cluster.leader();
        Member behind = cluster.follower();
        until(() -> leader.group.latencies().canLead(behind.id()));
        behind.state.onApply = value -> {
            while (!release.isDone()) {
                Thread.yield(); // a thread that computes is not stalled
            }
        };

        cluster.commit("many", 300);

        until(() -> !leader.group.latencies().canLead(behind.id()));
        release.complete(null);
        until(() -> leader.group.latencies().canLead(behind.id()));
    }

    @Test
    void leader_whoseLogHangs_isReplacedAndRecovers() {
        Member stuck = cluster.leader();
        hungLogs.put(stuck, release);
        stuck.propose("hangs");
        commitWithout(stuck);
        until(() -> SLOW_LOG.equals(stalls.get(stuck)));
        assertThat(stuck.group.leadership().isKnown()).isFalse();
        assertRecovers(stuck);
    }

    @Test
    void leader_whoseApplyThreadIsStuck_isReplacedAndNotElectedAgain() throws Exception {
        Member stuck = cluster.leader();
        stuck.state.onApply = value -> release.join();
        stuck.propose("hangs");
        Member heir = commitWithout(stuck);
        until(() -> "the apply thread is stuck, or waits for the disk of the state".equals(stalls.get(stuck)));
        until(() -> stuck.group.heardLeadership().leaderId() == heir.id());
        assertThat(stuck.group.hasUnappliedEntries()).isTrue();

        // Its log is complete, so it would win the election that a transfer starts.
        until(() -> stuck.group.status().lastLogIndex() == heir.group.status().lastLogIndex());
        int before = heir.events.size();
        heir.group.transfers().transferForOperator(stuck.id()).get(1, TimeUnit.MINUTES);
        until(() -> heir.events.size() > before);
        until(() -> others(stuck).stream().anyMatch(member -> member.leaderTerm > 0));
        assertThat(List.copyOf(heir.events).subList(before, heir.events.size()))
                .noneMatch(event -> event.startsWith("leader " + Long.toHexString(stuck.id())));
        assertRecovers(stuck);
    }

    @Test
    void leader_thatCannotHandOver_fallsSilent() {
        Member stuck = cluster.leader();
        stuck.state.onApply = value -> release.join();
        stuck.propose("hangs");
        // JRaft refuses transfers until this change is applied.
        stuck.group.membership().change(MemberChange.ADD_LEARNER, new PeerAddress("127.0.0.1", 1, 0));
        commitWithout(stuck);
        assertRecovers(stuck);
    }

    @Test
    void leader_whenAllLogsHang_keepsLeading() throws Exception {
        Member leader = cluster.leader();
        cluster.nodes.forEach(member -> hungLogs.put(member, release));
        CompletableFuture<Void> write = leader.propose("waits");
        until(() -> SLOW_LOG.equals(stalls.get(leader)));
        release.complete(null);
        write.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private List<Member> others(Member stuck) {
        return cluster.nodes.stream().filter(member -> member != stuck).toList();
    }

    /** Returns the member that leads in place of the stuck one. */
    private Member commitWithout(Member stuck) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> {
                            Member heir = others(stuck).stream()
                                    .filter(member -> member.leaderTerm > 0)
                                    .findAny()
                                    .orElseThrow();
                            heir.propose("during").get(60, TimeUnit.SECONDS);
                            return heir;
                        },
                        heir -> true);
    }

    private void assertRecovers(Member stuck) {
        release.complete(null);
        until(() -> "".equals(stalls.get(stuck)) && stuck.group.leadership().isKnown());
        cluster.commit("after");
        cluster.awaitSame();
        assertThat(cluster.nodes).allMatch(member -> member.fatals.isEmpty());
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(TIMEOUT).until(condition);
    }

    /** Notes why a member is stalled. */
    private final class Stalls implements LeadershipListener {
        private final Member member;
        private final LeadershipListener rest;

        Stalls(Member member, LeadershipListener rest) {
            this.member = member;
            this.rest = rest;
        }

        @Override
        public void onStall(String trouble) {
            stalls.put(member, trouble);
        }

        @Override
        public void onLeaderStart(long term) {
            rest.onLeaderStart(term);
        }

        @Override
        public void onLeaderStop() {
            rest.onLeaderStop();
        }

        @Override
        public void onLeaderChanged(long leaderMemberId, long term) {
            rest.onLeaderChanged(leaderMemberId, term);
        }
    }
}
