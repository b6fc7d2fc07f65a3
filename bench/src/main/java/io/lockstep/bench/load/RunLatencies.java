package io.lockstep.bench.load;

import java.util.Arrays;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * The latencies of a short run of a load. All are kept, so that a percentile can be computed over several runs.
 *
 * @param millis the latencies, in ascending order
 */
public record RunLatencies(double seconds, double[] millis) {
    static RunLatencies of(double seconds, Histogram nanos) {
        DoubleStream.Builder millis = DoubleStream.builder();
        nanos.recordedValues()
                .forEach(bucket -> DoubleStream.generate(() -> bucket.getValueIteratedTo() / 1e6)
                        .limit(bucket.getCountAtValueIteratedTo())
                        .forEach(millis));
        return new RunLatencies(seconds, millis.build().toArray());
    }

    public RunLatencies plus(RunLatencies other) {
        return sum(Stream.of(this, other));
    }

    public static RunLatencies sum(Stream<RunLatencies> turns) {
        var all = turns.toList();
        return new RunLatencies(
                all.stream().mapToDouble(RunLatencies::seconds).sum(),
                all.stream()
                        .flatMapToDouble(turn -> Arrays.stream(turn.millis))
                        .sorted()
                        .toArray());
    }

    public int calls() {
        return millis.length;
    }

    public double perSecond() {
        return millis.length / seconds;
    }

    public double meanMillis() {
        return Arrays.stream(millis).average().orElse(1_000 * seconds);
    }

    /** Returns a percentile. A run in which no call began was blocked throughout, so its duration is the latency. */
    public double percentileMillis(int percent) {
        return millis.length == 0 ? 1_000 * seconds : millis[millis.length * percent / 100];
    }
}
