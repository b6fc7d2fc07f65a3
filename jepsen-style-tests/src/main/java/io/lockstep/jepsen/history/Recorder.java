package io.lockstep.jepsen.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Collects the operations of a run from the client threads. It fails after {@link #MAX_OPERATIONS}, so a longer test
 * must be split into several runs.
 */
public final class Recorder {
    public static final int MAX_OPERATIONS = 5_000_000;

    private final Object lock = new Object(); // shared by the client threads and the main thread
    private final List<Operation> operations = new ArrayList<>();
    private int nextIndex;

    /** Reserves the index of an operation. Call it before the request is sent. */
    public int nextIndex() {
        synchronized (lock) {
            if (nextIndex == MAX_OPERATIONS) {
                throw new IllegalStateException("the history is full at " + MAX_OPERATIONS + " operations");
            }
            return nextIndex++;
        }
    }

    /** Adds a finished operation. */
    public void add(Operation operation) {
        synchronized (lock) {
            operations.add(operation);
        }
    }

    /** Returns the operations recorded so far, in order of invocation. */
    public List<Operation> history() {
        synchronized (lock) {
            List<Operation> sorted = new ArrayList<>(operations);
            sorted.sort(Comparator.comparingInt(Operation::index));
            return sorted;
        }
    }
}
