package io.lockstep.jepsen.check.append;

import io.lockstep.jepsen.history.Outcome;
import java.util.List;

/**
 * A transaction on lists, as its client saw it.
 *
 * @param returnedNanos meaningless if the outcome is unknown
 * @param steps the steps in order; reads count only if the outcome is OK
 * @param label the transaction's description in a report
 */
public record Transaction(long invokedNanos, long returnedNanos, Outcome outcome, List<Step> steps, String label) {
    public Transaction {
        steps = List.copyOf(steps);
    }

    /** A transaction's read of one list, or its append to one. */
    public sealed interface Step {
        String list();
    }

    /** @param element a value that is unique in this list */
    public record Append(String list, String element) implements Step {}

    /** @param elements the whole list, in order */
    public record Read(String list, List<String> elements) implements Step {
        public Read {
            elements = List.copyOf(elements);
        }
    }
}
