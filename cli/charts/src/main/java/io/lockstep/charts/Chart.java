package io.lockstep.charts;

/**
 * The data of a chart. An {@link HtmlPage} stores it as JSON, and {@code page.js} draws it. All numbers must be finite.
 */
public sealed interface Chart permits LaneChart, PointChart, TimeChart {
    /** Returns the accessible name, which is also the chart's heading in a figure with several charts. */
    String label();
}
