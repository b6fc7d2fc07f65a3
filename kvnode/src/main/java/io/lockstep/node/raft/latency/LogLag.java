package io.lockstep.node.raft.latency;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Measures how far this member's log lags behind, as the time for which it has been missing an entry that most other
 * members already have.
 */
final class LogLag {
    /** Beyond this many rounds, the lag is measured more coarsely. */
    private static final int MAX_POSITIONS = 600;

    private record Position(long index, long seenNanos) {}

    private final long self;
    private final Deque<Position> missing = new ArrayDeque<>();
    private long micros;

    LogLag(long self) {
        this.self = self;
    }

    void add(LatencyRound round) {
        long own = LatencySamples.reportOf(self, round.reports()).getDurableIndex();
        long[] others = round.roundTripMicros().keySet().stream()
                .mapToLong(id -> LatencySamples.reportOf(id, round.reports()).getDurableIndex())
                .filter(index -> index > 0)
                .sorted()
                .toArray();
        // The median, because a deposed leader may have entries that nobody else will get.
        long usual = others.length == 0 ? 0 : others[(others.length - 1) / 2];
        if (missing.size() < MAX_POSITIONS) {
            missing.add(new Position(usual, round.nowNanos()));
        }
        missing.removeIf(position -> Math.min(position.index(), usual) <= own);
        micros = missing.isEmpty()
                ? 0
                : TimeUnit.NANOSECONDS.toMicros(
                        round.nowNanos() - missing.element().seenNanos());
    }

    long micros() {
        return micros;
    }
}
