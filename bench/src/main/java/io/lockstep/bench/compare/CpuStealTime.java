package io.lockstep.bench.compare;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** CPU steal time: how long the host ran other guests instead of this virtual machine, in ticks since the boot. */
public record CpuStealTime(long stolen, long all) {
    private static final int STEAL_COLUMN = 7;

    /** Above this share of steal time, the runs of a comparison vary so much that even their median is distorted. */
    private static final double MAX_PERCENT = 10;

    /** Reads Linux's counters. Returns zeros, which mean unknown, if the counters are not available. */
    public static CpuStealTime now() throws IOException {
        Path counters = Path.of("/proc/stat");
        return Files.isReadable(counters) ? parse(Files.readAllLines(counters).get(0)) : new CpuStealTime(0, 0);
    }

    static CpuStealTime parse(String line) {
        long[] ticks = Arrays.stream(line.split(" +"))
                .skip(1)
                .limit(STEAL_COLUMN + 1)
                .mapToLong(Long::parseLong)
                .toArray();
        return new CpuStealTime(ticks[STEAL_COLUMN], Arrays.stream(ticks).sum());
    }

    /** Returns a line for the end of a report. */
    public String since(CpuStealTime start) {
        if (all == start.all) {
            return "it is unknown whether the host stole CPU time";
        }
        double percent = 100.0 * (stolen - start.stolen) / (all - start.all);
        return figure("the host stole %.0f %% of the CPU time", percent)
                + (percent > MAX_PERCENT ? ": repeat the run" : "");
    }
}
