package io.lockstep.node.rpc.http.page;

import com.google.protobuf.ByteString;
import io.lockstep.node.rpc.RpcCall;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Serves {@code /metrics}: the node's registry in a text format. */
final class MetricsEndpoint implements HttpEndpoint {
    private final PrometheusRegistry registry;
    private final Executor pool;
    private final ExpositionFormats formats = ExpositionFormats.init();

    MetricsEndpoint(PrometheusRegistry registry, Executor pool) {
        this.registry = registry;
        this.pool = pool;
    }

    @Override
    public CompletableFuture<HttpEndpointResponse> answer(BufferedHttpRequest request, RpcCall call) {
        // Some metrics access the disk, so they are not scraped on the event loop.
        try {
            return CompletableFuture.supplyAsync(() -> scrape(request.headers().get("accept")), pool);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.completedFuture(
                    HttpEndpointResponse.text(HttpResponseStatus.SERVICE_UNAVAILABLE, "too many requests\n"));
        }
    }

    private HttpEndpointResponse scrape(@Nullable String accept) {
        // With native histograms enabled, Prometheus prefers protobuf. That format is not bundled, and no metric needs
        // it, so Prometheus gets its next choice.
        ExpositionFormatWriter openMetrics = formats.getOpenMetricsTextFormatWriter();
        ExpositionFormatWriter writer =
                openMetrics.accepts(accept) ? openMetrics : formats.getPrometheusTextFormatWriter();
        ByteString.Output out = ByteString.newOutput();
        try {
            writer.write(out, registry.scrape());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new HttpEndpointResponse(
                HttpResponseStatus.OK, Map.of("content-type", writer.getContentType()), out.toByteString());
    }
}
