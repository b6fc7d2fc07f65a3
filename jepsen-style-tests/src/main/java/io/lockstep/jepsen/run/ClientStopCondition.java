package io.lockstep.jepsen.run;

import io.lockstep.jepsen.history.HistoryRecorder;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Decides when the clients of a run stop: after the planned time, and not before the faults are over.
 *
 * <p>On a busy machine a fault can begin before a new node has answered much, and end after the planned time. Such a
 * run would prove nothing. So the clients continue until each action that they tried has succeeded once. All times are
 * {@link System#nanoTime}.
 */
final class ClientStopCondition {
    static final Duration MAX_OVERTIME = Duration.ofSeconds(20);

    private final HistoryRecorder recorder;
    private final BooleanSupplier workloadNeedsMore;
    private final long plannedEndNanos;

    private final Object lock = new Object(); // shared by the nemesis and the client threads
    private boolean faultsLeft = true;
    private long overtimeEndNanos;

    ClientStopCondition(HistoryRecorder recorder, BooleanSupplier workloadNeedsMore, long plannedEndNanos) {
        this.workloadNeedsMore = workloadNeedsMore;
        this.recorder = recorder;
        this.plannedEndNanos = plannedEndNanos;
    }

    void faultsEnded(long nowNanos) {
        synchronized (lock) {
            faultsLeft = false;
            overtimeEndNanos = nowNanos + Math.max(0, plannedEndNanos - nowNanos) + MAX_OVERTIME.toNanos();
        }
    }

    /** Returns whether a client should start another action. */
    boolean continuesAt(long nowNanos) {
        synchronized (lock) {
            if (faultsLeft || nowNanos - plannedEndNanos < 0) {
                return true;
            }
            return nowNanos - overtimeEndNanos < 0
                    && (workloadNeedsMore.getAsBoolean()
                            || !OperationStatsChecker.neverSucceeded(recorder.history())
                                    .isEmpty());
        }
    }
}
