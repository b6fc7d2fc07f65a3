package io.lockstep.bench.crowd;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one system did under one {@link CrowdLoad}.
 *
 * @param cpuSeconds the CPU time of all members
 * @param residentMiB the memory of all members at the end
 * @param greedy the calls of the greedy client, if the load has one
 */
record CrowdResult(
        Calls calls,
        double seconds,
        double cpuSeconds,
        long residentMiB,
        @Nullable Calls greedy) {
    /**
     * @param p99Millis of the served calls
     * @param errors each text of an error, with its count
     */
    record Calls(long served, long failed, double p99Millis, List<String> errors) {
        String text() {
            return figure("%,d served, %,d failed", served, failed) + (errors.isEmpty() ? "" : " " + errors);
        }
    }

    String text() {
        return calls.text() + (greedy == null ? "" : "; the greedy client: " + greedy.text());
    }

    CrowdResult withGreedy(Calls others) {
        return new CrowdResult(calls, seconds, cpuSeconds, residentMiB, others);
    }
}
