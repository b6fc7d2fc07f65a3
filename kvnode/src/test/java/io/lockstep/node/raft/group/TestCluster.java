package io.lockstep.node.raft.group;

import static org.awaitility.Awaitility.await;

import io.lockstep.node.base.loops.TestLoops;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.LeadershipListener;
import io.lockstep.node.raft.LinkFaultInjector;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.ProposalListener;
import io.lockstep.node.raft.RaftCallbacks;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftLimits;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.RaftStatus;
import io.lockstep.node.raft.snapshot.SnapshotFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Members of one cluster in this JVM, over the real transport. */
public final class TestCluster implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(20);

    final long clusterId;
    final Path directory;
    final List<PeerMember> members = new ArrayList<>();
    final List<Member> nodes = new ArrayList<>();
    RaftLimits limits = RaftLimits.DEFAULTS;
    Optional<PeerTls> tls = Optional.empty();
    Duration heartbeat = Duration.ofMillis(100);
    Duration electionTimeout = Duration.ofSeconds(1);

    /** One member: its directory stays, its group comes and goes. */
    final class Member {
        final int number;
        final Path directory;
        final ConcurrentLinkedQueue<String> fatals = new ConcurrentLinkedQueue<>();
        final ConcurrentLinkedQueue<String> events = new ConcurrentLinkedQueue<>();

        @Nullable
        FileState state;

        @Nullable
        RaftGroup group;

        volatile long leaderTerm;
        Runnable onInstall = () -> {};
        int listenPort;

        Member(int number) {
            this.number = number;
            this.directory = TestCluster.this.directory.resolve("member-" + number);
            this.listenPort = members.get(number).address().port();
        }

        long id() {
            return members.get(number).memberId();
        }

        RaftConfig config() {
            PeerMember me = members.get(number);
            return new RaftConfig(
                    me,
                    "n" + number,
                    "test",
                    RaftConfig.Cluster.of(clusterId, members),
                    directory,
                    new RaftConfig.Port(
                            me.address(), new InetSocketAddress("127.0.0.1", listenPort), tls, LinkFaultInjector.OPEN),
                    new RaftConfig.Timing(heartbeat, electionTimeout),
                    limits);
        }

        Member start() throws RaftStartException, IOException {
            state = new FileState(directory.resolve("state"));
            state.onInstall = onInstall;
            group = RaftGroup.start(config(), TestLoops.CLIENTS, callbacks());
            return this;
        }

        RaftCallbacks callbacks() {
            return new RaftCallbacks(state, listener(), (what, cause) -> fatals.add(what), RaftMetrics.NONE);
        }

        private LeadershipListener listener() {
            return new LeadershipListener() {
                @Override
                public void onLeaderStart(long term) {
                    leaderTerm = term;
                    events.add("start " + term);
                }

                @Override
                public void onLeaderStop() {
                    leaderTerm = 0;
                    events.add("stop");
                }

                @Override
                public void onLeaderChanged(long leader, long term) {
                    events.add("leader " + Long.toHexString(leader) + " " + term);
                }
            };
        }

        void stop() {
            RaftGroup current = group;
            group = null;
            leaderTerm = 0;
            if (current != null) {
                current.close();
            }
        }

        /** Saves a snapshot of all that is applied. JRaft skips one if it has not yet noted the entries that it has just answered. */
        void saveSnapshot() {
            long appliedIndex = state.appliedIndex();
            await().atMost(TIMEOUT).pollDelay(Duration.ZERO).until(() -> {
                group.snapshots().save().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                return SnapshotFiles.newestIn(config().snapshotDirectory())
                        .filter(newest -> SnapshotFiles.indexOf(newest) >= appliedIndex)
                        .isPresent();
            });
        }

        boolean isRunning() {
            return group != null;
        }

        /** Done: committed and applied here; else ends with the exception that the listener got. */
        CompletableFuture<Void> propose(String value) {
            return propose(value, leaderTerm);
        }

        CompletableFuture<Void> propose(String value, long term) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            group.propose(ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)), term, new ProposalListener() {
                @Override
                public void committed() {
                    result.complete(null);
                }

                @Override
                public void failed(KvException.Failed why) {
                    result.completeExceptionally(why);
                }

                @Override
                public void unknown(KvException.Unknown why) {
                    result.completeExceptionally(why);
                }
            });
            return result;
        }

        CompletableFuture<Long> readIndex() {
            return group.readIndex();
        }
    }

    public TestCluster(Path directory, int size) throws IOException {
        this(directory, size, 0x10c5);
    }

    public TestCluster(Path directory, int size, long clusterId) throws IOException {
        this.clusterId = clusterId;
        this.directory = directory;
        for (int number = 0; number < size; number++) {
            members.add(new PeerMember(100 + number, new PeerAddress("127.0.0.1", TestPortAllocator.take(), 0)));
        }
        for (int number = 0; number < size; number++) {
            nodes.add(new Member(number));
        }
    }

    /** Sets an election timeout so long that a busy machine causes no election. Call it before any member starts. */
    TestCluster withStableLeader() {
        electionTimeout = Duration.ofSeconds(10);
        return this;
    }

    public TestCluster startAll() throws RaftStartException, IOException {
        for (Member node : nodes) {
            node.start();
        }
        return this;
    }

    Member leader() {
        return await().atMost(TIMEOUT)
                .pollInterval(10, TimeUnit.MILLISECONDS)
                .until(
                        () -> nodes.stream()
                                .filter(node -> node.isRunning()
                                        && node.leaderTerm > 0
                                        && node.group.status().role() == RaftStatus.Role.LEADER)
                                .findFirst()
                                .orElse(null),
                        found -> found != null);
    }

    Member follower() {
        Member leader = leader();
        return nodes.stream()
                .filter(node -> node != leader && node.isRunning())
                .findFirst()
                .orElseThrow();
    }

    /** Proposes to whoever leads until it is committed; a value may be there twice after an unknown outcome. */
    public void commit(String value) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                leader().propose(value).get(5, TimeUnit.SECONDS);
                return;
            } catch (InterruptedException
                    | java.util.concurrent.ExecutionException
                    | java.util.concurrent.TimeoutException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError("not committed: " + value, e);
                }
            }
        }
    }

    public void commit(String prefix, int count) throws Exception {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        Member leader = leader();
        for (int i = 0; i < count; i++) {
            all.add(leader.propose(prefix + i));
        }
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    void awaitSame() {
        await().atMost(TIMEOUT).pollInterval(10, TimeUnit.MILLISECONDS).until(() -> {
            List<List<String>> all = nodes.stream()
                    .filter(Member::isRunning)
                    .map(node -> node.state.values())
                    .toList();
            return all.stream().distinct().count() == 1;
        });
    }

    @Override
    public void close() {
        nodes.forEach(Member::stop);
    }
}
