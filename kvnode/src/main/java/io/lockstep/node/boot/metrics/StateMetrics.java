package io.lockstep.node.boot.metrics;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.state.apply.AppliedChanges;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.mvcc.OperationCounters;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.time.Duration;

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

    private static final Duration DEFAULT_SLOW_WORK = Duration.ofMillis(100);

    private final Histogram commits;
    private final Counter puts;
    private final OperationCounters operations;

    /** @param slowWork an operation that takes longer than this counts as slow. Zero, as in an embedded node, means 100 ms */
    public StateMetrics(PrometheusRegistry registry, Duration slowWork) {
        operations = new OperationCounters(slowWork.isZero() ? DEFAULT_SLOW_WORK : slowWork);
        registerOperations(new CallbackMetrics(registry), operations);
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

    private static void registerOperations(CallbackMetrics metrics, OperationCounters operations) {
        metrics.counter(
                "etcd_mvcc_range_total",
                "Reads of keys on this member, including comparisons and look-ups of previous values.",
                operations::ranges);
        metrics.counter(
                "etcd_mvcc_delete_total",
                "Deletions of a key or range on this member. The end of a lease counts once for each key.",
                operations::deletes);
        metrics.counter(
                "etcd_mvcc_txn_total",
                "Accesses to keys on this member that had more than one step.",
                operations::transactions);
        metrics.counter(
                "etcd_server_slow_apply_total",
                "Writes and reads that this member worked on for longer than --warning-apply-duration.",
                operations::slow);
    }

    public static void registerRevisions(CallbackMetrics metrics, ReadViewProvider views) {
        metrics.gauge("etcd_debugging_mvcc_current_revision", "The newest revision on this member.", () -> {
            try (ReadView view = views.acquire()) {
                return view.revision();
            }
        });
        metrics.gauge("etcd_debugging_mvcc_compact_revision", "The revision of the last compaction.", () -> {
            try (ReadView view = views.acquire()) {
                return view.compactRevision();
            }
        });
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

    public OperationCounters operations() {
        return operations;
    }

    public void written(long nanos) {
        commits.observe(Unit.nanosToSeconds(nanos));
    }

    public void changed(AppliedChanges applied) {
        puts.inc(applied.puts());
    }
}
