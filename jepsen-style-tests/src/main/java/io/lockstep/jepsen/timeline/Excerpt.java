package io.lockstep.jepsen.timeline;

import java.util.List;

/**
 * The rows of the timeline that fit on the first screen of a report. {@link ExcerptBuilder} chooses them.
 *
 * @param seconds the time that matters most
 * @param reason says why the excerpt shows these rows
 */
public record Excerpt(double seconds, String reason, List<Row> rows) {
    /** @param named whether the row concerns something that the failure names */
    public record Row(Entry entry, boolean named) {}

    /**
     * The rows of a fault's beginning and end.
     *
     * @param copy the name of the copy that it hit, or empty for a fault of nodes
     */
    public record Fault(Entry begin, Entry end, String copy) {}

    /** @param faults those that took effect, in time order */
    public static Excerpt of(StoreHistory store, List<Entry> printed, List<Fault> faults, Failure failure) {
        return new ExcerptBuilder(store, printed, faults, failure).build();
    }
}
