package io.lockstep.node.serve.watch;

/**
 * The metrics of watches.
 *
 * @param unsynced the number of watchers that are behind and need history
 * @param slowCount how often a watcher fell behind because its client did not read
 * @param eventCount the number of events sent, counted once for each watcher
 */
public record WatchStats(int streams, int watchers, int unsynced, long slowCount, long eventCount) {
    static final WatchStats NONE = new WatchStats(0, 0, 0, 0, 0);
}
