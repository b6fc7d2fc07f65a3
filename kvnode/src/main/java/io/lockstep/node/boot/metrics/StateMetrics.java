package io.lockstep.node.boot.metrics;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.rpc.CallbackMetrics;
import io.lockstep.node.rpc.ReadViewProvider;
import io.lockstep.node.state.apply.AppliedChanges;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.mvcc.ReadView;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;

/** Metrics of the replicated state, with etcd's names. The apply thread reports, any thread scrapes. */
public final class StateMetrics {
    /**
     * A request that counts all keys. It starts at the empty key, so {@code state.mvcc.RangeCountIndex} answers it from its sums
     * without reading a row.
     */
    private static final RangeRequest COUNT_ALL = RangeRequest.newBuilder()
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .setCountOnly(true)
            .build();

    private final Histogram commits;
    private final Counter puts;

    public StateMetrics(PrometheusRegistry registry) {
        commits = Histogram.builder()
                .name("etcd_disk_backend_commit_duration_seconds")
                .help("Writes of a batch to the state. They wait for the disk only if flushes fall behind.")
                .classicOnly()
                .classicExponentialUpperBounds(0.000_25, 2, 15)
                .withoutExemplars()
                .register(registry);
        puts = Counter.builder()
                .name("etcd_mvcc_put_total")
                .help("Keys written on this member since it started.")
                .withoutExemplars()
                .register(registry);
    }

    /**
     * Registers the gauge for the number of keys, which is read from sums in memory. The number includes the keys of an
     * unfinished copy of another site, because excluding them would take a scan.
     */
    public static void registerKeys(CallbackMetrics metrics, ReadViewProvider views) {
        metrics.gaugeNamedTotal("etcd_debugging_mvcc_keys_total", "Keys at the newest revision.", () -> {
            try (ReadView view = views.acquire()) {
                return view.rangeWithCopy(COUNT_ALL).count();
            }
        });
    }

    public static void registerFiles(CallbackMetrics metrics, ReplicatedState state) {
        metrics.gauge("lockstep_state_tables", "Table files of the state.", state::tables);
        metrics.counter(
                "lockstep_state_upkeep_written_bytes_total",
                "Bytes that flushes and merges of the state have written.",
                state::maintenanceBytes);
    }

    public void written(long nanos) {
        commits.observe(Unit.nanosToSeconds(nanos));
    }

    public void changed(AppliedChanges applied) {
        puts.inc(applied.puts());
    }
}
