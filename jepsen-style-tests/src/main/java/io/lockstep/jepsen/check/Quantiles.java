package io.lockstep.jepsen.check;

import java.util.stream.DoubleStream;

/** Exact quantiles of values that fit in memory. Benchmarks have millions of values, and use HdrHistogram instead. */
public final class Quantiles {
    private final double[] sorted;

    public Quantiles(DoubleStream values) {
        sorted = values.sorted().toArray();
    }

    public int count() {
        return sorted.length;
    }

    /** Returns the quantile for a share from 0 to 1, by the nearest rank; 0 if there are no values. */
    public double at(double share) {
        return sorted.length == 0 ? 0 : sorted[Math.max(0, (int) Math.ceil(share * sorted.length) - 1)];
    }
}
