package io.lockstep.bench.watch;

import static io.lockstep.bench.load.LoadSpec.within;

/**
 * The description of a watch load. Watchers and puts are both spread over the keys in round-robin order.
 *
 * @param watchersPerStream the maximum number of watchers on one gRPC stream
 * @param warmupSeconds the time at the start in which events are checked but not timed
 */
public record WatchSpec(
        int watchers,
        int keys,
        int watchersPerStream,
        int ratePerSecond,
        int warmupSeconds,
        int seconds,
        int valueBytes) {
    public static final int MAX_WATCHERS = 200_000;
    private static final int MAX_PUTS = 20_000_000;

    public WatchSpec {
        within("watchers", watchers, 1, MAX_WATCHERS);
        within("keys", keys, 1, 10_000_000);
        within("watchers per stream", watchersPerStream, 1, MAX_WATCHERS);
        within("rate", ratePerSecond, 1, 1_000_000);
        within("warm-up seconds", warmupSeconds, 0, 3_600);
        within("seconds", seconds, 1, 3_600);
        within("value size", valueBytes, PutNumberHeader.BYTES, 1 << 20);
        within("puts", (long) ratePerSecond * (warmupSeconds + seconds), 1, MAX_PUTS);
    }

    int puts() {
        return ratePerSecond * (warmupSeconds + seconds);
    }

    int warmupPuts() {
        return ratePerSecond * warmupSeconds;
    }

    /** Returns this load with another duration, and without a warm-up. */
    public WatchSpec lasting(int seconds) {
        return new WatchSpec(watchers, keys, watchersPerStream, ratePerSecond, 0, seconds, valueBytes);
    }

    public int streams() {
        return (watchers + watchersPerStream - 1) / watchersPerStream;
    }

    int watchersOf(int key) {
        return watchers / keys + (key < watchers % keys ? 1 : 0);
    }
}
