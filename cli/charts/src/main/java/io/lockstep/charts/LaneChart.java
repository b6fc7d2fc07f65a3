package io.lockstep.charts;

import java.util.List;

/** Horizontal bars in parallel lanes: states over time, overlapping operations, or ranges of values. */
public record LaneChart(String label, Axis x, List<ShadedBand> bands, List<Lane> lanes) implements Chart {
    /** A row of the chart. Later spans are drawn over earlier ones. */
    public record Lane(String label, List<Span> spans) {}

    /**
     * A bar.
     *
     * @param text is written below the bar if there is space; may be empty
     * @param detail the tooltip
     */
    public record Span(Kind kind, double from, double to, String text, String detail) {}

    /** An entry of the legend. */
    public record Kind(String label, Fill fill) {}

    /** The fill styles of bars. They differ in pattern or brightness, not only in colour. */
    public enum Fill {
        SOLID,
        PALE,
        DOTTED,
        HATCHED,
        STRIPED,
        HOLLOW,
        /** A thin line below the lane's other bars. */
        UNDERLINE
    }
}
