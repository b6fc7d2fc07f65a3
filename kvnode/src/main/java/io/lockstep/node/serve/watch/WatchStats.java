package io.lockstep.node.serve.watch;

/**
 * The metrics of watches.
 *
 * @param unsynced the number of watchers that are behind and need history
 * @param slowCount how often a watcher fell behind because its client did not read
 * @param eventCount the number of events sent, counted once for each watcher
 * @param unsentBytes the size of the encoded events that wait for clients
 * @param resetCount how many stalled streams were reset because others needed their memory
 */
public record WatchStats(
        int streams, int watchers, int unsynced, long slowCount, long eventCount, long unsentBytes, long resetCount) {
    static final WatchStats NONE = new WatchStats(0, 0, 0, 0, 0, 0, 0);
}
