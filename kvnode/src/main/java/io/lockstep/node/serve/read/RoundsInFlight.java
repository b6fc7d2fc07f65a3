package io.lockstep.node.serve.read;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The read rounds that still wait for their commit index, and the rule for when another may start.
 *
 * <p>On a fast network one round is in flight at a time, so that many reads share the next. Between far members that
 * would cost a read two round trips. So rounds overlap once several in a row were long, and until one is short again.
 * The first few start at once. Further ones are spread over the round trip, so that a burst can't use them all up.
 *
 * <p>Times decide only when a round starts, never what it proves.
 */
final class RoundsInFlight {
    /** Busy CPUs make a round this long now and then, but rarely {@link #LONG_IN_A_ROW} times. */
    private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    static final int LONG_IN_A_ROW = 8;
    static final int MAX_ROUNDS = 24;

    private static final int AT_ONCE = 8;
    private static final int SPREAD_PER_ROUND_TRIP = 12;

    private record Begun(ReadRound.Asking round, long nanos) {}

    /** Oldest first. */
    private final List<Begun> rounds = new ArrayList<>();

    private int longInARow;
    private long spacingNanos;
    private boolean isShortOfCpu;

    /** More rounds would only lengthen those that wait for CPU time. */
    void setShortOfCpu(boolean isShort) {
        isShortOfCpu = isShort;
    }

    boolean overlaps() {
        return longInARow == LONG_IN_A_ROW && !isShortOfCpu;
    }

    boolean allowsAnother(long nowNanos) {
        if (!overlaps()) {
            return rounds.isEmpty();
        }
        return size() < AT_ONCE || (size() < MAX_ROUNDS && nowNanos - rounds.get(size() - 1).nanos >= spacingNanos);
    }

    void add(ReadRound.Asking round, long nowNanos) {
        rounds.add(new Begun(round, nowNanos));
    }

    /** Removes the round and notes how long it took. Returns false if it was not in flight. */
    boolean answered(ReadRound round, long nowNanos) {
        for (int i = 0; i < rounds.size(); i++) {
            if (rounds.get(i).round == round) {
                long tookNanos = nowNanos - rounds.remove(i).nanos;
                longInARow = tookNanos < LONG_NANOS ? 0 : Math.min(longInARow + 1, LONG_IN_A_ROW);
                spacingNanos = tookNanos / SPREAD_PER_ROUND_TRIP;
                return true;
            }
        }
        return false;
    }

    /** Returns false if the round was not in flight. */
    boolean remove(ReadRound round) {
        return rounds.removeIf(begun -> begun.round == round);
    }

    List<ReadRound.Asking> removeBegunBefore(long nanos) {
        List<ReadRound.Asking> old = rounds.stream()
                .filter(begun -> begun.nanos - nanos < 0)
                .map(Begun::round)
                .toList();
        old.forEach(this::remove);
        return old;
    }

    void clear() {
        rounds.clear();
    }

    Stream<ReadRound.Asking> stream() {
        return rounds.stream().map(Begun::round);
    }

    int size() {
        return rounds.size();
    }
}
