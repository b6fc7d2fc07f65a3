package io.lockstep.charts;

import java.util.List;

/** Lines over time. Each bin shows the last of its points, and a bin without a point is a gap in the line. */
public record TimeChart(String label, BinnedTimeAxis time, Axis y, List<Series> series) implements Chart {}
