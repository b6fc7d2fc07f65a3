package io.lockstep.node.rpc.metrics;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Measures how long one call spends in each phase. The threads that work on the call use it one after the other. */
public final class CallPhaseTimer {
    private static final Phase[] ALL = Phase.values();

    public enum Phase {
        CHECKS("arriving and being checked"),
        CONFIRMATION("waiting until this member is up to date"),
        READ_QUEUE("waiting for a read thread"),
        READING("reading"),
        LOG("in the log: queue, network, disks and earlier writes"),
        APPLYING("being applied"),
        OTHERS("waiting for all members or sites");

        private final String words;

        Phase(String words) {
            this.words = words;
        }
    }

    private final long[] nanos = new long[ALL.length];
    private Phase current = Phase.CHECKS;
    private long sinceNanos;

    public CallPhaseTimer(long beginNanos) {
        sinceNanos = beginNanos;
    }

    /** Ends the current phase, and starts the next. */
    public void enter(Phase next) {
        long now = System.nanoTime();
        nanos[current.ordinal()] += now - sinceNanos;
        current = next;
        sinceNanos = now;
    }

    /** Records how much of the phase {@code LOG} the apply thread spent on the call's own command. */
    public void applied(long applyNanos) {
        nanos[Phase.LOG.ordinal()] -= applyNanos;
        nanos[Phase.APPLYING.ordinal()] += applyNanos;
    }

    /** Ends the last phase, and returns the total time. */
    public long end() {
        enter(current);
        long sum = 0;
        for (long each : nanos) {
            sum += each;
        }
        return sum;
    }

    /** Returns how long this member has worked on the call, without the waits. */
    public long workNanos() {
        return nanos[Phase.READING.ordinal()] + nanos[Phase.APPLYING.ordinal()];
    }

    /** Lists the phases that took a millisecond or more. */
    @Override
    public String toString() {
        String slow = Stream.of(ALL)
                .filter(phase -> nanos[phase.ordinal()] >= 1_000_000)
                .map(phase -> nanos[phase.ordinal()] / 1_000_000 + " ms " + phase.words)
                .collect(Collectors.joining("; "));
        return slow.isEmpty() ? "no part took a millisecond" : slow;
    }
}
