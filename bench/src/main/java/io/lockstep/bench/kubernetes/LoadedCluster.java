package io.lockstep.bench.kubernetes;

import static io.lockstep.bench.compare.NumberFormatting.figure;
import static java.util.stream.Collectors.joining;

import io.lockstep.bench.kubernetes.ApiServerLoad.Latencies;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.process.ProcessUsage;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** One cluster under the load, and what was measured in each interval. */
final class LoadedCluster {
    final String name;

    private final LoopbackCluster cluster;
    private final ApiServerLoad load;
    /** The usage of each member at the start of each interval, and at the end of the last. */
    private final List<List<ProcessUsage>> samples = new ArrayList<>();

    private final List<Latencies> latencies = new ArrayList<>();

    LoadedCluster(String name, LoopbackCluster cluster, ApiServerLoad load) {
        this.name = name;
        this.cluster = cluster;
        this.load = load;
    }

    /** Ends the current interval, if there is one, and begins the next. */
    void sample() {
        samples.add(cluster.processes().stream().map(ProcessUsage::of).toList());
        latencies.add(new Latencies());
    }

    void startNextCall(long dueNanos) {
        requireNoFailure();
        load.startNext(dueNanos, latencies.getLast());
    }

    /** Returns the number of events that the watchers have got. */
    long finish() throws IOException {
        long events = load.finish();
        cluster.usage(); // fails if a member has ended
        requireNoFailure();
        return events;
    }

    private void requireNoFailure() {
        load.failure().ifPresent(failure -> {
            throw new LoadFailedException(name + ": " + failure);
        });
    }

    /** Returns the CPU time of all members from their start until this interval begins. */
    double cpuSecondsBefore(int interval) {
        return samples.get(interval).stream()
                .mapToDouble(ProcessUsage::cpuSeconds)
                .sum();
    }

    TextTable table(double intervalSeconds) {
        TextTable table = new TextTable(
                "until s", "write p50/p99 ms", "read p50/p99 ms", "list p50/p99 ms", "CPU s", "of each member", "MiB");
        for (int interval = 0; interval < samples.size() - 1; interval++) {
            List<ProcessUsage> before = samples.get(interval);
            List<ProcessUsage> after = samples.get(interval + 1);
            table.row(
                    figure("%.1f", (interval + 1) * intervalSeconds),
                    percentiles(latencies.get(interval).writes()),
                    percentiles(latencies.get(interval).reads()),
                    percentiles(latencies.get(interval).lists()),
                    figure("%.2f", cpuSecondsBefore(interval + 1) - cpuSecondsBefore(interval)),
                    ofEachMember(member -> figure(
                            "%.2f",
                            after.get(member).cpuSeconds() - before.get(member).cpuSeconds())),
                    ofEachMember(member -> "" + after.get(member).residentMiB()));
        }
        return table;
    }

    private String ofEachMember(IntFunction<String> cell) {
        return IntStream.range(0, cluster.endpoints().size()).mapToObj(cell).collect(joining("/"));
    }

    private static String percentiles(Histogram nanos) {
        return nanos.getTotalCount() == 0
                ? "-"
                : figure("%.2f/%.2f", nanos.getValueAtPercentile(50) / 1e6, nanos.getValueAtPercentile(99) / 1e6);
    }
}
