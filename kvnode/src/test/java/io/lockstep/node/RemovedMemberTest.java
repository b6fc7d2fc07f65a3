package io.lockstep.node;

import static io.lockstep.node.NamedNodes.TIMEOUT;
import static io.lockstep.node.NamedNodes.served;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.MemberRemoveRequest;
import io.lockstep.api.MoveLeaderRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.boot.process.NodeProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that runs as a process is removed, while a client spreads its puts over all members and repeats none. */
@Tag("full")
class RemovedMemberTest {
    private static final String[] NAMES = {"a", "b", "c"};
    private static final int WARM_UP_PUTS = 200;

    private record Failure(long sentNanos, String error) {}

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removal_underLoad_losesOnlyCallsThatAreInFlightThere(boolean ofTheLeader) throws Exception {
        int port = TestPortAllocator.take();
        try (NamedNodes nodes = new NamedNodes(folder)) {
            Process process = startProcess(nodes, port);
            try (Writer writer = new Writer(List.of(
                    startEmbedded(nodes, "a"), startEmbedded(nodes, "b"), new InetSocketAddress("127.0.0.1", port)))) {
                nodes.awaitMembers("a", NAMES);
                long id = nodes.members("a").stream()
                        .filter(member -> member.getName().equals("c"))
                        .findAny()
                        .orElseThrow()
                        .getID();
                writer.moveLeader(ofTheLeader ? id : nodes.node("a").memberId());
                writer.thread.start();
                await().atMost(TIMEOUT).until(() -> writer.answeredBy.count(id) > WARM_UP_PUTS);

                nodes.cluster("a")
                        .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
                long removedNanos = System.nanoTime();

                assertThat(process.waitFor(TIMEOUT)).isTrue();
                writer.answeredBy.clear();
                await().atMost(TIMEOUT)
                        .until(() -> writer.answeredBy.elementSet().size() == NAMES.length - 1);
                writer.finish();
                // None is lost unless the member lags. Even then it has closed its port in order, and in time.
                assertThat(writer.failures).allSatisfy(failure -> {
                    assertThat(failure.error).contains("after GOAWAY", "NO_ERROR");
                    assertThat(failure.sentNanos - removedNanos).isNegative();
                });
                assertThat(process.exitValue()).isEqualTo(NodeProcess.EXIT_FATAL);
                assertThat(Files.readAllLines(folder.resolve("log")).getLast())
                        .contains("was removed from the cluster");
            } finally {
                process.destroyForcibly().onExit().join();
                TestPortAllocator.release(port);
            }
        }
    }

    private static InetSocketAddress startEmbedded(NamedNodes nodes, String name) {
        return nodes.start(nodes.settings(name, NAMES)
                        .clientUrls("http://127.0.0.1:0")
                        .timing(Duration.ofMillis(100), Duration.ofSeconds(2)))
                .clientAddresses()
                .getFirst();
    }

    private Process startProcess(NamedNodes nodes, int port) throws IOException {
        String cluster = nodes.urls(NAMES).entrySet().stream()
                .map(member -> member.getKey() + "=" + member.getValue())
                .collect(Collectors.joining(","));
        return new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "@../cli/src/main/conf/node.jvm",
                        "-Xmx448m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "--name=c",
                        "--data-dir=" + nodes.directory("c"),
                        "--listen-client-urls=http://127.0.0.1:" + port,
                        "--listen-peer-urls=" + nodes.url("c"),
                        "--initial-cluster=" + cluster,
                        "--initial-cluster-token=token",
                        "--election-timeout=2000")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    /** Starts a put every 5 ms, without waiting for earlier ones. Like etcd's Go client, it uses the members in turn. */
    private static final class Writer implements AutoCloseable {
        private static final int MAX_OPEN = 200;

        final Multiset<Long> answeredBy = ConcurrentHashMultiset.create();
        final Queue<Failure> failures = new ConcurrentLinkedQueue<>();
        final Thread thread = new Thread(this::run);

        private final Semaphore open = new Semaphore(MAX_OPEN);
        private final Members members;
        private final ManagedChannel channel;
        private volatile boolean finished;

        Writer(List<InetSocketAddress> addresses) {
            members = new Members(addresses);
            NameResolverRegistry.getDefaultRegistry().register(members);
            channel = NettyChannelBuilder.forTarget(members.getDefaultScheme() + ":///all")
                    .defaultLoadBalancingPolicy("round_robin")
                    .usePlaintext()
                    .build();
        }

        void moveLeader(long id) {
            served(() -> MaintenanceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(Duration.ofSeconds(10))
                    .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build()));
        }

        private void run() {
            while (!finished) {
                open.acquireUninterruptibly();
                long sentNanos = System.nanoTime();
                var put =
                        KVGrpc.newFutureStub(channel).withDeadlineAfter(TIMEOUT).put(NamedNodes.put("key"));
                put.addListener(() -> record(put, sentNanos), Runnable::run);
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(5));
            }
            open.acquireUninterruptibly(MAX_OPEN);
        }

        private void record(Future<PutResponse> put, long sentNanos) {
            if (put.state() == Future.State.SUCCESS) {
                answeredBy.add(put.resultNow().getHeader().getMemberId());
            } else {
                failures.add(new Failure(sentNanos, put.exceptionNow().toString()));
            }
            open.release();
        }

        /** Returns when each put has its outcome. */
        void finish() {
            finished = true;
            Uninterruptibles.joinUninterruptibly(thread);
        }

        @Override
        public void close() {
            channel.shutdownNow();
            finish();
            NameResolverRegistry.getDefaultRegistry().deregister(members);
        }
    }

    private static final class Members extends NameResolverProvider {
        private final List<EquivalentAddressGroup> addresses;

        Members(List<InetSocketAddress> addresses) {
            this.addresses = addresses.stream().map(EquivalentAddressGroup::new).toList();
        }

        @Override
        public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
            return new NameResolver() {
                @Override
                public String getServiceAuthority() {
                    return "members";
                }

                @Override
                public void start(Listener2 listener) {
                    listener.onResult(ResolutionResult.newBuilder()
                            .setAddressesOrError(StatusOr.fromValue(addresses))
                            .build());
                }

                @Override
                public void shutdown() {}
            };
        }

        @Override
        public String getDefaultScheme() {
            return "members";
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        @Override
        protected int priority() {
            return 0;
        }
    }
}
