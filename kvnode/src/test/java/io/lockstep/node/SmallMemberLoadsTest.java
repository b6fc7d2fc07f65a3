package io.lockstep.node;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.Compare;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A real process with the launcher's plan for 512 MiB, on what it takes for 64 processors. */
@Tag("full")
@EnabledOnOs(OS.LINUX)
class SmallMemberLoadsTest {
    private static final int CLIENTS = 64;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Its arguments are the checkout, Java, and Java's arguments. */
    private static final String AS_LAUNCHER = """
            . "$0/kvnode/src/main/resources/io/lockstep/node/base/admission/memory-sizes.properties"
            . "$0/dist/src/main/lib/memory-plan.sh"
            plan_memory -XX:MaxRAM=512m
            java=$1
            shift
            exec "$java" "@$0/cli/src/main/conf/node.jvm" $planned $planned_heap -XX:ActiveProcessorCount=64 \\
              -XX:TieredStopAtLevel=1 -XX:-HeapDumpOnOutOfMemoryError -XX:-CreateCoredumpOnCrash -Djava.io.tmpdir="$PWD" "$@"
            """;

    private final int clientPort = TestPortAllocator.take();
    private final int peerPort = TestPortAllocator.take();
    private final List<ManagedChannel> clients = new ArrayList<>();
    private Process member;
    private Path log;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        log = folder.resolve("log");
        member = new ProcessBuilder(
                        "sh",
                        "-c",
                        AS_LAUNCHER,
                        Path.of("..").toRealPath().toString(),
                        System.getProperty("java.home") + "/bin/java",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "--data-dir=data",
                        "--listen-client-urls=http://127.0.0.1:" + clientPort,
                        "--listen-peer-urls=http://127.0.0.1:" + peerPort)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(NettyChannelBuilder.forAddress("127.0.0.1", clientPort)
                    .usePlaintext()
                    .directExecutor()
                    .build());
        }
    }

    @AfterEach
    void stop() {
        clients.forEach(ManagedChannel::shutdownNow);
        member.destroyForcibly().onExit().join();
        TestPortAllocator.release(clientPort);
        TestPortAllocator.release(peerPort);
    }

    @Test
    void member_underHerdsOfLargeCalls_servesAndStaysWithinItsLimit() throws Exception {
        for (int i = 0; i < 4; i++) {
            PutRequest put = put("a" + i, 500_000);
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> client(0).put(put).get().hasHeader());
        }
        PutRequest large = put("z", 1_000_000);
        TxnRequest.Builder lost = TxnRequest.newBuilder();
        lost.addCompareBuilder()
                .setKey(key("a0"))
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(1);
        lost.addSuccessBuilder().setRequestPut(put("a0", 1));
        lost.addFailureBuilder().getRequestRangeBuilder().setKey(key("a0"));

        assertThat(herd(
                        CLIENTS,
                        i -> client(i)
                                .range(RangeRequest.newBuilder()
                                        .setKey(key("a"))
                                        .setRangeEnd(key("b" + i))
                                        .build())))
                .isPositive();
        assertThat(herd(3 * CLIENTS, i -> client(i).put(large))).isPositive();
        assertThat(herd(1_000, i -> client(i).txn(lost.build()))).isPositive();

        assertThat(Files.readString(log)).doesNotContain("OutOfMemory", "OutOfDirectMemory");
        assertThat(kibibytes("VmHWM") - kibibytes("RssFile")).isLessThan(512 << 10);
    }

    /** Starts all calls at once, and returns how many have succeeded. The others must be refused or time out. */
    private static int herd(int calls, IntFunction<ListenableFuture<?>> call) throws InterruptedException {
        int succeeded = 0;
        for (ListenableFuture<Integer> one : IntStream.range(0, calls)
                .mapToObj(i -> Futures.transform(call.apply(i), response -> 1, Runnable::run))
                .toList()) {
            try {
                succeeded += one.get();
            } catch (ExecutionException e) {
                // The member also drops responses that this JVM leaves unread for 2 s, as on a busy machine.
                assertThat(Status.fromThrowable(e).getDescription())
                        .containsAnyOf("too many requests", "timed out", "REFUSED_STREAM", "error code: CANCEL");
            }
        }
        return succeeded;
    }

    private KVGrpc.KVFutureStub client(int number) {
        return KVGrpc.newFutureStub(clients.get(number % CLIENTS))
                .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private long kibibytes(String field) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + member.pid() + "/status")).stream()
                .filter(line -> line.startsWith(field))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .sum();
    }

    private static PutRequest put(String key, int bytes) {
        byte[] value = new byte[bytes];
        new Random(bytes).nextBytes(value);
        return putRequest(key(key), ByteString.copyFrom(value));
    }

    private static ByteString key(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
