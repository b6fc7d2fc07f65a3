package io.lockstep.node.rpc.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.metrics.CallPhaseTimer;
import io.lockstep.proto.write.BatchResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("full")
final class SlowCallLoggerTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(SlowCallLogger.class);
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
            lines.add(line.getFormattedMessage());
        }
    };

    @TempDir
    Path folder;

    @BeforeEach
    void listen() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(appender);
    }

    private static String post(KvNode node, String path, String body, String token) {
        URI uri = URI.create("http://127.0.0.1:" + node.clientAddresses().get(0).getPort() + "/v3/" + path);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .sendAsync(
                        (token.isEmpty() ? request : request.header("Authorization", token)).build(),
                        HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    /** Repeats the call until it gets a line, since an earlier call may have taken this second's. */
    private String lineOf(Runnable call) {
        lines.clear();
        return await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(300))
                .until(
                        () -> {
                            call.run();
                            return lines.poll(200, TimeUnit.MILLISECONDS);
                        },
                        Objects::nonNull);
    }

    @Test
    void slowApplyMetric_countsEachSlowWriteAndReadOnce() {
        NodeLimits everyCall = NodeLimits.DEFAULT.withSlowCallLog(Duration.ofNanos(1), Duration.ofHours(1));
        try (KvNode node =
                KvNode.start(NodeConfig.embedded(folder).limits(everyCall).build())) {
            await().atMost(Duration.ofSeconds(60)).until(node::isLeader);
            // The node's own commands after its start count too.
            await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                double before = slowApplies(node);
                post(node, "kv/put", "{'key':'YQ=='}", "");
                post(node, "kv/range", "{'key':'YQ=='}", "");
                assertThat(slowApplies(node)).isEqualTo(before + 2);
            });
        }
    }

    private static double slowApplies(KvNode node) throws Exception {
        String series = "etcd_server_slow_apply_total ";
        HttpRequest request = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:" + node.clientAddresses().get(0).getPort() + "/metrics"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .sum();
    }

    @Test
    void line_namesTheCallerAndTheKeys_butNoValueAndNoRefusedKey() {
        NodeLimits everyCall = NodeLimits.DEFAULT.withSlowCallLog(Duration.ofHours(1), Duration.ofNanos(1));
        try (KvNode node =
                KvNode.start(NodeConfig.embedded(folder).limits(everyCall).build())) {
            await().atMost(Duration.ofSeconds(60)).until(node::isLeader);
            post(node, "auth/user/add", "{'name':'root','password':'secret'}", "");
            post(node, "auth/user/grant", "{'user':'root','role':'root'}", "");
            post(node, "auth/enable", "{}", "");
            String token = post(node, "auth/authenticate", "{'name':'root','password':'secret'}", "")
                    .replaceFirst(".*\"token\":\"([^\"]*)\".*", "$1");

            assertThat(lineOf(() -> post(node, "kv/range", "{'key':'YS8=','range_end':'YTA='}", token)))
                    .matches("slow call: Range of the prefix a/ from 127.0.0.1:\\d+ as root ended after \\d+ ms \\(.*");
            assertThat(lineOf(() -> post(node, "kv/put", "{'key':'YQpi','value':'c2VjcmV0'}", token)))
                    .startsWith("slow call: Put of $'a\\nb' from")
                    .doesNotContain("secret", token);
            assertThat(lineOf(() -> post(node, "kv/range", "{'key':'Zm9yZ2Vk'}", "")))
                    .matches("slow call: Range from 127.0.0.1:\\d+ failed after .*");
        }
    }

    @Test
    void refusal_ofANumberedWrite_countsAsOne() {
        BatchResponse.Builder batch = BatchResponse.newBuilder();
        batch.addResultsBuilder().getPutBuilder();
        assertThat(SlowCallLogger.isRefusal(batch.build())).isFalse();

        batch.addResultsBuilder().getRejectedBuilder().setCode(Status.Code.PERMISSION_DENIED.value());
        assertThat(SlowCallLogger.isRefusal(batch.build())).isTrue();
        assertThat(SlowCallLogger.isRefusal(new ErrorMapping.StoredWriteError(Status.PERMISSION_DENIED)))
                .isTrue();
    }

    @Test
    void lines_areAdmittedOnceASecond_andCountTheOthers() {
        SlowCallLogger.Lines bounded = new SlowCallLogger.Lines();
        long now = System.nanoTime();

        assertThat(LongStream.of(0, 1, 999, 1000, 5000).map(millis -> bounded.admit(now + millis * 1_000_000)))
                .containsExactly(0L, -1L, -1L, 2L, 0L);
    }

    @Test
    void phases_separateTheCommandsOwnWorkFromItsWait() {
        CallPhaseTimer phases = RpcCall.beginStream().phases();
        phases.enter(CallPhaseTimer.Phase.LOG);
        phases.applied(TimeUnit.SECONDS.toNanos(7));

        assertThat(phases.workNanos()).isEqualTo(TimeUnit.SECONDS.toNanos(7));
        assertThat(phases.toString()).endsWith("7000 ms being applied");
    }

    @Test
    void keys_ofATransaction_beginWithItsRanges() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        Stream.of("a", "b", "c", "a").forEach(key -> txn.addCompareBuilder().setKey(ByteString.copyFromUtf8(key)));
        txn.addFailureBuilder()
                .getRequestDeleteRangeBuilder()
                .setKey(ByteString.copyFromUtf8("m"))
                .setRangeEnd(ByteString.copyFromUtf8("x y"));

        assertThat(RequestKeysFormatter.of(txn.build())).isEqualTo(" of m up to 'x y', a, b and 1 more");
    }
}
