package io.lockstep.node.boot.metrics;

import io.prometheus.metrics.instrumentation.jvm.JvmBufferPoolMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmGarbageCollectorMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmMemoryMetrics;
import io.prometheus.metrics.instrumentation.jvm.JvmThreadsMetrics;
import io.prometheus.metrics.instrumentation.jvm.ProcessMetrics;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import org.jspecify.annotations.Nullable;

/**
 * Metrics of this process: memory, CPU time, open files, garbage collections and threads, with the names of Prometheus'
 * own clients. The first scrape sets them up, because that takes 80 ms, too long for a start.
 */
public final class ProcessCollector implements MultiCollector {
    /** Guarded by this, because several scrapes may run at once. */
    private @Nullable PrometheusRegistry registry;

    @Override
    public MetricSnapshots collect() {
        return ofProcess().scrape();
    }

    private synchronized PrometheusRegistry ofProcess() {
        PrometheusRegistry known = registry;
        if (known == null) {
            known = new PrometheusRegistry();
            ProcessMetrics.builder().register(known);
            JvmMemoryMetrics.builder().register(known);
            JvmGarbageCollectorMetrics.builder().register(known);
            JvmBufferPoolMetrics.builder().register(known);
            JvmThreadsMetrics.builder().register(known);
            registry = known;
        }
        return known;
    }
}
