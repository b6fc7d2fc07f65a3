package io.lockstep.bench;

import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that describe the keys and values of a load. Several commands share them. */
final class LoadOptions {
    @Option(names = "--keys", paramLabel = "N", description = "Number of keys.")
    int keys = 10_000;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "Size of each value.")
    int valueBytes;

    private boolean manyKeys;

    LoadOptions() {
        this(256);
    }

    LoadOptions(int valueBytes) {
        this.valueBytes = valueBytes;
    }

    @Option(
            names = "--distribution",
            paramLabel = "uniform|zipf",
            description = "How keys are chosen: all equally often (uniform), or some much more often (zipf).")
    String distribution = "uniform";

    @Option(names = "--seed", paramLabel = "N", description = "Seed for the random keys and values.")
    long seed = 1;

    /**
     * Returns a load for each mix and each number of clients, or one for each mix if a rate is given.
     *
     * @param ratePerSecond the rate of an open loop, or 0 for a closed loop
     * @throws IllegalArgumentException if a value is out of range
     */
    List<LoadSpec> loads(List<String> mixes, List<Integer> clients, int ratePerSecond, int warmupSeconds, int seconds) {
        List<LoadSpec> loads = new ArrayList<>();
        for (String mix : mixes) {
            for (int count : ratePerSecond > 0 ? List.of(1) : clients) {
                WorkloadMix kind = WorkloadMix.ofLabel(mix);
                loads.add(new LoadSpec(kind, count, ratePerSecond, warmupSeconds, seconds, keysOf(kind), seed));
            }
        }
        return loads.stream().distinct().toList();
    }

    /** Makes the loads ignore {@code --keys}: see {@link WorkloadMix#manyKeys}. */
    void useManyKeys() {
        manyKeys = true;
        keys = WorkloadMix.PUT.manyKeys(keySpec()).count();
    }

    private LoadSpec.KeySpec keysOf(WorkloadMix mix) {
        return manyKeys ? mix.manyKeys(keySpec()) : mix.keys(keySpec());
    }

    LoadSpec.KeySpec keySpec() {
        if (!distribution.equals("uniform") && !distribution.equals("zipf")) {
            throw new IllegalArgumentException("--distribution is " + distribution + "; allowed are uniform and zipf");
        }
        return new LoadSpec.KeySpec(keys, distribution.equals("zipf"), valueBytes);
    }
}
