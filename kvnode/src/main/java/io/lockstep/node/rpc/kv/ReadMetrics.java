package io.lockstep.node.rpc.kv;

import io.lockstep.api.ReadPath;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.read.StalenessProvider;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import java.util.EnumMap;
import java.util.Map;

/** Metrics of reads by their consistency, and of this node's staleness bound. */
public final class ReadMetrics {

    private final Map<ReadPath, CounterDataPoint> served = new EnumMap<>(ReadPath.class);
    private final CounterDataPoint tooStale;

    public ReadMetrics(NodeServices services) {
        Counter reads = Counter.builder()
                .name("lockstep_reads_total")
                .help("Reads answered, by how they were served.")
                .labelNames("served")
                .withoutExemplars()
                .register(services.metrics());
        for (ReadPath path : ReadPath.values()) {
            if (path != ReadPath.READ_PATH_UNSET && path != ReadPath.UNRECOGNIZED) {
                served.put(path, reads.labelValues(RpcCall.nameOf(path)));
            }
        }
        tooStale = Counter.builder()
                .name("lockstep_reads_too_stale_total")
                .help("Reads refused because the bound they asked for could not be proven.")
                .withoutExemplars()
                .register(services.metrics());
        new CallbackMetrics(services.metrics())
                .gauge(
                        "lockstep_staleness_bound_seconds",
                        "The proven upper bound on how far this member lags; NaN if none is proven.",
                        () -> seconds(services.staleness().newest().ageMillis()));
    }

    private static double seconds(long millis) {
        return millis == StalenessProvider.UNPROVEN ? Double.NaN : millis / 1_000.0;
    }

    void served(ReadPath path) {
        CounterDataPoint counter = served.get(path);
        if (counter != null) {
            counter.inc();
        }
    }

    void tooStale() {
        tooStale.inc();
    }
}
