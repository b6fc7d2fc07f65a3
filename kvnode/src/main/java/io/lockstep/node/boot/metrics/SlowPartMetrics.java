package io.lockstep.node.boot.metrics;

import io.lockstep.node.raft.latency.SlowPart;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Exports whether this member's disk or links are much slower than the others'. */
public final class SlowPartMetrics {
    private SlowPartMetrics() {}

    public static void register(PrometheusRegistry registry, long self, Supplier<List<SlowPart>> parts) {
        Function<SlowPart.Kind, Optional<SlowPart>> own = kind -> parts.get().stream()
                .filter(part -> part.memberId() == self && part.kind() == kind)
                .findAny();
        gauge(
                registry,
                "lockstep_member_slow",
                "0 unless this part of this member is much worse than the others'. Then its figure: seconds for a sync"
                        + " (disk), a round trip (link, route), 64 KiB (bandwidth) or the log's lag, or the"
                        + " share of late round trips (loss). For cpu, the share of time that it waits for a CPU, from 0.2 on.",
                kind -> own.apply(kind).map(SlowPart::figure).orElse(0L));
        gauge(
                registry,
                "lockstep_member_slow_baseline",
                "The other members' figure, while lockstep_member_slow is above 0.",
                kind -> own.apply(kind).map(SlowPart::othersFigure).orElse(0L));
    }

    private static void gauge(
            PrometheusRegistry registry, String name, String help, ToLongFunction<SlowPart.Kind> figure) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("part")
                .callback(point -> {
                    for (SlowPart.Kind kind : SlowPart.Kind.values()) {
                        double perUnit = kind == SlowPart.Kind.LOSS || kind == SlowPart.Kind.CPU ? 100 : 1e6;
                        point.call(
                                figure.applyAsLong(kind) / perUnit, kind.name().toLowerCase(Locale.ROOT));
                    }
                })
                .register(registry);
    }
}
