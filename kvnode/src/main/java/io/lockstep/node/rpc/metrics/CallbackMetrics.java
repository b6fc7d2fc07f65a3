package io.lockstep.node.rpc.metrics;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.DoubleSupplier;

/**
 * Registers metrics whose values are read when they are scraped. The suppliers run on any thread and must not block.
 */
public record CallbackMetrics(PrometheusRegistry registry) {
    public void gauge(String name, String help, DoubleSupplier value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(point -> point.call(value.getAsDouble()))
                .register(registry);
    }

    public void counter(String name, String help, DoubleSupplier value) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .callback(point -> point.call(value.getAsDouble()))
                .register(registry);
    }

    /**
     * Registers one of etcd's gauges whose name ends in {@code _total}. It gets the type counter, because the
     * Prometheus library allows that suffix only for counters.
     */
    public void gaugeNamedTotal(String name, String help, DoubleSupplier value) {
        counter(name, help, value);
    }
}
