package io.lockstep.client.opentelemetry;

import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.client.CallListener;
import io.lockstep.client.CallReport;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapPropagator;
import org.jspecify.annotations.Nullable;

/**
 * Creates a span for each call: {@code KvClient.builder().listener(new ClientTraces(openTelemetry))}. The span covers
 * all attempts and waits, and its parent is the caller's span. Each attempt sends the context in the headers that your
 * propagators use.
 *
 * <p>The attributes follow OpenTelemetry's conventions for RPCs and databases. In addition there are
 * {@code lockstep.outcome}, {@code lockstep.staleness_ms} and, after a retry, {@code lockstep.attempts}. Keys and
 * values are not recorded.
 */
public final class ClientTraces implements CallListener {
    private final Tracer tracer;
    private final TextMapPropagator propagator;

    /**
     * @param openTelemetry the application's instance, such as {@code GlobalOpenTelemetry.get()}
     */
    public ClientTraces(OpenTelemetry openTelemetry) {
        this.tracer = openTelemetry.getTracer("io.lockstep.client");
        this.propagator = openTelemetry.getPropagators().getTextMapPropagator();
    }

    @Override
    public OfOneCall onCallStarted(String method, Metadata headers) {
        Context caller = Context.current();
        Span span = tracer.spanBuilder(method)
                .setParent(caller)
                .setSpanKind(SpanKind.CLIENT)
                .setAttribute("rpc.system.name", "grpc")
                .setAttribute("rpc.method", method)
                .setAttribute("db.system.name", "lockstep")
                .setAttribute("db.operation.name", method.substring(method.indexOf('/') + 1))
                .startSpan();
        propagator.inject(caller.with(span), headers, ClientTraces::put);
        return (report, failure) -> end(span, report, failure);
    }

    private static void put(@Nullable Metadata headers, String name, String value) {
        if (headers != null) {
            headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        }
    }

    private static void end(Span span, CallReport report, @Nullable ClientException failure) {
        Endpoint server = Endpoint.parse(report.endpoint());
        span.setAttribute("server.address", server.host());
        if (!server.isUnixSocket()) {
            span.setAttribute("server.port", server.port());
        }
        span.setAttribute("lockstep.outcome", report.outcome().name());
        if (report.attempts() > 1) {
            span.setAttribute("lockstep.attempts", report.attempts());
        }
        report.staleness().ifPresent(time -> span.setAttribute("lockstep.staleness_ms", time.toMillis()));
        Status.Code code = failure != null
                ? failure.code()
                : report.outcome() == CallReport.Outcome.CANCELLED ? Status.Code.CANCELLED : Status.Code.OK;
        span.setAttribute("rpc.response.status_code", code.name());
        if (code != Status.Code.OK) {
            span.setAttribute("error.type", code.name());
            span.setStatus(StatusCode.ERROR, failure == null ? "cancelled" : String.valueOf(failure.getMessage()));
        }
        span.end();
    }

    /** Does nothing, as each call has a listener of its own. */
    @Override
    public void onCallEnded(CallReport report) {}
}
