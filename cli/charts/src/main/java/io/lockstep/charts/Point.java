package io.lockstep.charts;

/** A point in the units of the chart's axes. */
public record Point(double x, double y) {}
