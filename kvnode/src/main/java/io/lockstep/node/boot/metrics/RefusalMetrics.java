package io.lockstep.node.boot.metrics;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.DropReason;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Locale;

/** Shows which limits refuse calls, hold them up or drop them. */
public final class RefusalMetrics {
    private RefusalMetrics() {}

    public static void register(PrometheusRegistry registry, AdmissionControl admission) {
        CounterWithCallback.builder()
                .name("lockstep_refused_calls_total")
                .help("Calls that were refused as too many requests, by limit.")
                .labelNames("limit")
                .callback(point -> admission.forEachLimit((limit, count) -> point.call((double) count, limit)))
                .register(registry);
        CounterWithCallback.builder()
                .name("lockstep_client_drops_total")
                .help("Calls, streams and connections of clients that this member has ended, by reason.")
                .labelNames("reason")
                .callback(point -> {
                    for (DropReason reason : DropReason.values()) {
                        point.call(
                                (double) admission.dropCount(reason),
                                reason.name().toLowerCase(Locale.ROOT));
                    }
                })
                .register(registry);
        CounterWithCallback.builder()
                .name("lockstep_stream_limit_reached_total")
                .help("Times that a connection stayed at --max-concurrent-streams, so that its further calls waited.")
                .callback(point -> point.call((double) admission.streamLimitCount()))
                .register(registry);
    }
}
