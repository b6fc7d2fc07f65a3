package io.lockstep.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.WatchGrpc;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.tls.LogLines;
import io.lockstep.node.config.NodeLimits;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator sees of a client whose watches use up the streams of its connection. */
@Tag("full")
class StreamLimitTest {
    private static final int MAX_STREAMS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @AutoClose
    private final EmbeddedCluster cluster =
            EmbeddedCluster.builder(1).limits(limits(NodeLimits.DEFAULT)).start();

    private final URI node = URI.create(cluster.endpoint(0));

    @AutoClose("shutdownNow")
    private final ManagedChannel client = NettyChannelBuilder.forAddress(node.getHost(), node.getPort())
            .usePlaintext()
            .build();

    @AutoClose
    private final LogLines log = new LogLines(AdmissionControl.class);

    private static NodeLimits limits(NodeLimits usual) {
        return new NodeLimits(
                usual.maxRequestBytes(),
                usual.maxTxnOps(),
                MAX_STREAMS,
                usual.snapshotEntries(),
                usual.snapshotBytes(),
                usual.logMarginEntries(),
                usual.watchProgressInterval(),
                usual.maxLearners(),
                Duration.ZERO,
                Duration.ZERO);
    }

    private String metrics() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(node.resolve("/metrics"))
                .timeout(TIMEOUT)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void watches_thatUseUpTheStreams_areLoggedAndCounted() throws Exception {
        assertThat(metrics())
                .contains(
                        "\nlockstep_stream_limit_reached_total 0.0",
                        "\nlockstep_client_drops_total{reason=\"send_buffers\"} 0.0");

        for (int i = 0; i < MAX_STREAMS; i++) {
            client.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT)
                    .start(new ClientCall.Listener<>() {}, new Metadata());
        }

        await().atMost(TIMEOUT).until(() -> !log.warnings().isEmpty());
        assertThat(log.warnings().get(0)).contains("127.0.0.1:", "limit of 3 streams", "--max-concurrent-streams");
        assertThat(metrics()).contains("\nlockstep_stream_limit_reached_total 1.0");
    }
}
