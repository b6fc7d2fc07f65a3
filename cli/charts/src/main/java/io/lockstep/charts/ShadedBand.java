package io.lockstep.charts;

/** A shaded period on the time axis, such as the duration of a fault. */
public record ShadedBand(String label, double from, double to) {}
