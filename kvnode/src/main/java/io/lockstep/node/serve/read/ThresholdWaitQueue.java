package io.lockstep.node.serve.read;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A queue of waiters, each of which waits until an increasing number, such as the applied index, reaches the waiter's
 * target value. This class is not thread-safe.
 */
final class ThresholdWaitQueue<T> {
    private final PriorityQueue<Waiter<T>> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::number));

    private record Waiter<T>(long number, T who) {}

    void add(long number, T who) {
        waiters.add(new Waiter<>(number, who));
    }

    /** Removes and returns the waiters whose target is at most {@code number}, lowest first. */
    List<T> reached(long number) {
        List<T> reached = new ArrayList<>();
        for (Waiter<T> first = waiters.peek(); first != null && first.number <= number; first = waiters.peek()) {
            waiters.remove();
            reached.add(first.who);
        }
        return reached;
    }

    void forEach(Consumer<T> action) {
        waiters.forEach(waiter -> action.accept(waiter.who));
    }

    void removeIf(Predicate<T> over) {
        waiters.removeIf(waiter -> over.test(waiter.who));
    }

    /** Like {@link #removeIf}, but spares the {@code kept} waiters with the lowest targets. */
    void removeBeyond(int kept, Predicate<T> over) {
        if (waiters.size() > kept) {
            List<Waiter<T>> lowest =
                    Stream.generate(waiters::remove).limit(kept).toList();
            removeIf(over);
            waiters.addAll(lowest);
        }
    }

    int size() {
        return waiters.size();
    }
}
