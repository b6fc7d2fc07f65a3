package io.lockstep.jepsen.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects the operations of a run from the client threads. It fails after {@link #MAX_OPERATIONS}, so a longer test
 * must be split into several runs.
 */
public final class HistoryRecorder {
    public static final int MAX_OPERATIONS = 5_000_000;

    private final Object lock = new Object(); // shared by the client threads and the main thread
    private final List<Operation> operations = new ArrayList<>();
    private final Consumer<Operation> invoked;
    private final Consumer<Operation> ended;
    private int nextIndex;

    public HistoryRecorder() {
        this(operation -> {}, operation -> {});
    }

    /** The listeners run on the client threads, before each request and after its outcome. */
    public HistoryRecorder(Consumer<Operation> invoked, Consumer<Operation> ended) {
        this.invoked = invoked;
        this.ended = ended;
    }

    /** Returns the index of a new operation. Call it before the request is sent. */
    public int begin(int process, int node, Action action) {
        int index = nextIndex();
        long now = System.nanoTime();
        invoked.accept(new Operation(index, process, node, action, now, now, Outcome.UNKNOWN, null, "no end"));
        return index;
    }

    /** Reserves the index of an operation. */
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
        ended.accept(operation);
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
