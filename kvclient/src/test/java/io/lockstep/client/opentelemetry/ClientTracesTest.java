package io.lockstep.client.opentelemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.lockstep.client.KvClient;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.junit.Lockstep;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** OpenTelemetry's own SDK, and a real node. */
@Tag("full")
@Lockstep(nodes = 1)
final class ClientTracesTest {
    private static final Metadata.Key<String> PARENT = Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);

    private final InMemorySpanExporter exported = InMemorySpanExporter.create();
    private final OpenTelemetrySdk telemetry = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exported))
                    .build())
            .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
            .build();

    /** Of each attempt. */
    private final List<String> parents = new CopyOnWriteArrayList<>();

    private final String endpoint;

    ClientTracesTest(List<String> endpoints) {
        this.endpoint = endpoints.get(0).substring("http://".length());
    }

    @AfterEach
    void close() {
        telemetry.close();
    }

    private KvClient client(String... endpoints) {
        ClientInterceptor reading = new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<A> listener, Metadata headers) {
                        parents.add(headers.get(PARENT));
                        super.start(listener, headers);
                    }
                };
            }
        };
        return KvClient.builder()
                .endpoints(endpoints)
                .listener(new ClientTraces(telemetry))
                .interceptors(reading)
                .build();
    }

    private SpanData span() {
        await().until(() -> !exported.getFinishedSpanItems().isEmpty());
        return exported.getFinishedSpanItems().get(0);
    }

    private static Object attribute(SpanData span, String name) {
        return span.getAttributes().asMap().entrySet().stream()
                .filter(each -> each.getKey().getKey().equals(name))
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    @Test
    void call_withinASpan_isItsChildAndTellsTheServerOnEachAttempt() throws IOException {
        String gone = "127.0.0.1:" + TestPortAllocator.take();
        Span caller = telemetry.getTracer("test").spanBuilder("caller").startSpan();
        try (KvClient client = client(gone, endpoint)) {
            Context.current()
                    .with(caller)
                    .wrap((Runnable) () -> client.keys().put("a", "1"))
                    .run();
        }

        SpanData span = span();
        assertThat(span.getName()).isEqualTo("etcdserverpb.KV/Put");
        assertThat(span.getKind()).isEqualTo(SpanKind.CLIENT);
        assertThat(span.getParentSpanId()).isEqualTo(caller.getSpanContext().getSpanId());
        assertThat(parents).containsExactly(parent(span), parent(span));
        assertThat(attribute(span, "lockstep.attempts")).isEqualTo(2L);
        assertThat(attribute(span, "rpc.system.name")).isEqualTo("grpc");
        assertThat(attribute(span, "rpc.method")).isEqualTo("etcdserverpb.KV/Put");
        assertThat(attribute(span, "rpc.response.status_code")).isEqualTo("OK");
        assertThat(attribute(span, "db.operation.name")).isEqualTo("Put");
        assertThat(attribute(span, "server.address") + ":" + attribute(span, "server.port"))
                .isEqualTo(endpoint);
        assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
    }

    private static String parent(SpanData span) {
        return "00-" + span.getTraceId() + "-" + span.getSpanId() + "-"
                + span.getSpanContext().getTraceFlags().asHex();
    }

    @Test
    void call_refused_isAnErrorWithTheServersText() {
        try (KvClient client = client(endpoint)) {
            Throwable failure = catchThrowable(() -> client.keys().put("", "1"));

            SpanData span = span();
            assertThat(span.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
            assertThat(span.getStatus().getDescription()).isEqualTo(failure.getMessage());
            assertThat(attribute(span, "error.type")).isEqualTo("INVALID_ARGUMENT");
            assertThat(span.getAttributes().get(AttributeKey.longKey("lockstep.attempts")))
                    .isNull();
        }
    }
}
