package io.lockstep.bench.load;

import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The result of a load. Latencies cover successful calls only; in an open loop they count from the scheduled start.
 * {@code clientCpuSeconds} is the CPU time of this process during the measurement.
 */
public record LoadResult(
        String mix,
        int clients,
        int ratePerSecond,
        int connections,
        double seconds,
        long operations,
        double perSecond,
        Latency latencyMicros,
        Map<String, Long> errors,
        @Nullable String firstError,
        double clientCpuSeconds) {

    /** Percentiles, in microseconds. */
    public record Latency(double mean, double p50, double p95, double p99, double p999, double max) {
        static Latency of(Histogram nanos) {
            return new Latency(
                    micros(nanos.getTotalCount() == 0 ? 0 : nanos.getMean()),
                    micros(nanos.getValueAtPercentile(50)),
                    micros(nanos.getValueAtPercentile(95)),
                    micros(nanos.getValueAtPercentile(99)),
                    micros(nanos.getValueAtPercentile(99.9)),
                    micros(nanos.getMaxValue()));
        }

        private static double micros(double nanos) {
            return Math.round(nanos / 100) / 10.0;
        }
    }

    public double p50Millis() {
        return latencyMicros.p50() / 1_000;
    }

    public double p99Millis() {
        return latencyMicros.p99() / 1_000;
    }

    /** How many calls failed, for whatever reason. */
    public long failed() {
        return errors.values().stream().mapToLong(Long::longValue).sum();
    }
}
