package io.lockstep.node.boot.metrics;

import io.lockstep.node.base.admission.AdmissionControl;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** Shows which limits refuse calls. */
public final class RefusalMetrics {
    private RefusalMetrics() {}

    public static void register(PrometheusRegistry registry, AdmissionControl admission) {
        CounterWithCallback.builder()
                .name("lockstep_refused_calls_total")
                .help("Calls that were refused as too many requests, by limit.")
                .labelNames("limit")
                .callback(point -> admission.forEachLimit((limit, count) -> point.call((double) count, limit)))
                .register(registry);
    }
}
