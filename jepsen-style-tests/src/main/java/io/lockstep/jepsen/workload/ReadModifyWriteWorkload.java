package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A workload in which each thread makes a linearizable scan, and then builds a transaction on what it found. The
 * transaction fails if another thread has changed those keys in between. Each thread has its own state.
 */
abstract class ReadModifyWriteWorkload implements Workload {
    private final List<Optional<Found>> byThread;

    /** @param values the values of the existing keys, by key */
    record Found(String prefix, Map<String, String> values) {}

    ReadModifyWriteWorkload(int threads) {
        this.byThread = new ArrayList<>(Collections.nCopies(threads, Optional.empty()));
    }

    /** Returns the result of the thread's last operation if that was a linearizable scan; otherwise empty. */
    final Optional<Found> found(int thread) {
        return byThread.get(thread);
    }

    @Override
    public final void ended(int thread, Operation operation) {
        boolean read = operation.outcome() == Outcome.OK
                && operation.action() instanceof Action.Scan scan
                && scan.consistency() == Consistency.LINEARIZABLE;
        byThread.set(
                thread,
                read ? Optional.of(new Found(operation.action().key(), valuesOf(operation))) : Optional.empty());
    }

    /**
     * Returns true between a scan and its transaction. If the thread paused there, its transaction would almost always
     * fail.
     */
    @Override
    public final boolean isUnderWay(int thread) {
        return found(thread).isPresent();
    }

    /** Returns the values that an operation has read, by key. */
    static Map<String, String> valuesOf(Operation operation) {
        Map<String, String> values = new TreeMap<>();
        operation.known().versions().forEach(version -> values.put(version.key(), version.value()));
        return values;
    }
}
