package io.lockstep.bench.watch;

/**
 * The result of a watch load.
 *
 * @param puts puts that were acknowledged
 * @param failedPuts puts whose outcome is unknown; their events do not count as missing
 * @param missing events of acknowledged puts that did not reach a watcher
 * @param astray events that arrived twice, or after a newer event
 * @param p50Millis the median time from a put's scheduled start until a watcher has its event
 */
public record WatchResult(
        int puts,
        int failedPuts,
        long arrived,
        long missing,
        long astray,
        double p50Millis,
        double p99Millis,
        double maxMillis) {}
