package io.lockstep.node.boot.metrics;

import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.serve.watch.WatchHub;

public final class WatchMetrics {
    private WatchMetrics() {}

    public static void register(CallbackMetrics metrics, WatchHub hub) {
        metrics.gauge(
                "lockstep_watch_streams",
                "Streams of watches that are open.",
                () -> hub.stats().streams());
        metrics.gauge("lockstep_watchers", "Watchers.", () -> hub.stats().watchers());
        metrics.gaugeNamedTotal(
                "etcd_debugging_mvcc_watcher_total",
                "Watchers.",
                () -> hub.stats().watchers());
        metrics.gauge(
                "lockstep_watchers_behind",
                "Watchers that are catching up from history, or wait for a slow client.",
                () -> hub.stats().unsynced());
        metrics.counter(
                "lockstep_watch_events_total",
                "Events sent, each once for each watcher.",
                () -> hub.stats().eventCount());
        metrics.counter(
                "lockstep_watch_fell_behind_total",
                "How often a watcher fell behind because its client stopped reading.",
                () -> hub.stats().slowCount());
        metrics.gauge(
                "lockstep_watch_unsent_bytes",
                "Size of the encoded events that wait for clients, each counted once.",
                () -> hub.stats().unsentBytes());
        metrics.counter(
                "lockstep_watch_streams_reset_total",
                "Stalled streams that were reset, because other watchers needed their memory.",
                () -> hub.stats().resetCount());
    }
}
