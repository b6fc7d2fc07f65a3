package io.lockstep.lab.chart;

/** A point in the units of the chart's axes. */
public record Point(double x, double y) {}
