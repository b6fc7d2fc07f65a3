package io.lockstep.node.serve.read;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tracks the read rounds that are still waiting for their commit index, and decides when another round may start. A
 * round is one query for the commit index, shared by a group of reads (see {@code ReadRounds}).
 *
 * <p>On a fast network, only one round is in flight at a time, so that many reads share the next round. If the members
 * are far apart, that rule would cost a read up to two round trips: one to wait for the current round, and one for its
 * own round. Rounds are therefore allowed to overlap after several consecutive rounds were slow, and until a round is
 * fast again.
 *
 * <p>The first few overlapping rounds start immediately. Further rounds are spread evenly over the round-trip time, so
 * that a burst of reads cannot use up all the rounds that may be in flight.
 *
 * <p>Timing affects only when a round starts. The correctness of a read never depends on it.
 */
final class RoundsInFlight {
    /**
     * A round counts as slow from this duration on. Busy CPUs occasionally make a round this slow, but rarely
     * {@link #LONG_IN_A_ROW} times in a row.
     */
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

    /**
     * Rounds do not overlap while CPU time is short, because additional rounds would only slow down those that are
     * waiting for the CPU.
     */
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
