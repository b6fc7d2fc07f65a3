package io.lockstep.bench.slow;

import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;

/** The loads of the situations. None has a warm-up, so every failed call counts. */
final class Loads {
    static final int LARGE_BYTES = 100 << 10;
    static final double MIB = 1 << 20;

    private static final int SMALL_BYTES = 256;
    private static final int KEYS = 1_000;

    static final LoadSpec LIGHT_PUTS = of(WorkloadMix.PUT, 1, 20, SMALL_BYTES);
    static final LoadSpec FULL_PUTS = of(WorkloadMix.PUT, 64, 0, SMALL_BYTES);
    static final LoadSpec LARGE_PUTS = of(WorkloadMix.PUT, 16, 0, LARGE_BYTES);
    /** These take a quarter of 10 Mbit/s. */
    static final LoadSpec FEW_LARGE_PUTS = of(WorkloadMix.PUT, 1, 3, LARGE_BYTES);

    static final LoadSpec READS = of(WorkloadMix.GET, 8, 0, SMALL_BYTES);
    static final LoadSpec FULL_MIX = of(WorkloadMix.MIXED, 256, 0, SMALL_BYTES);

    private Loads() {}

    private static LoadSpec of(WorkloadMix mix, int clients, int ratePerSecond, int valueBytes) {
        return new LoadSpec(mix, clients, ratePerSecond, 0, 1, new LoadSpec.KeySpec(KEYS, false, valueBytes), 1);
    }

    static LoadSpec mixAt(int ratePerSecond) {
        return of(WorkloadMix.MIXED, 1, ratePerSecond, SMALL_BYTES);
    }

    /** Returns a load whose preload writes this much data. */
    static LoadSpec backlog(int mebibytes) {
        return new LoadSpec(WorkloadMix.PUT, 1, 0, 0, 1, new LoadSpec.KeySpec(8 * mebibytes, false, 128 << 10), 2);
    }
}
