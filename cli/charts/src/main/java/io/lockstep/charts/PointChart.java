package io.lockstep.charts;

import java.util.List;

/** Points on two axes. Each series has its own shape of marker. */
public record PointChart(String label, Lines lines, Axis x, Axis y, List<Series> series) implements Chart {
    /** The lines that are drawn with the points. */
    public enum Lines {
        /** A line connects the points of each series, in their order. */
        CURVES,
        /** One line shows where x equals y. Both axes must have the same range. */
        DIAGONAL
    }
}
