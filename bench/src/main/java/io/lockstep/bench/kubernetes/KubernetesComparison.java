package io.lockstep.bench.kubernetes;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.load.LeanConnections;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.process.Pacer;
import io.lockstep.harness.process.ProcessUsage;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/**
 * Gives new clusters of several systems the same calls at the same time. The speed of a machine drifts over minutes, so
 * only clusters that run side by side have comparable CPU times. Their calls are interleaved, not simultaneous.
 *
 * @param owner gets the clusters and connections, and closes them after the run
 */
public record KubernetesComparison(int seconds, Path folder, Consumer<AutoCloseable> owner, Consumer<String> progress) {
    public static final int DEFAULT_SECONDS = 600;
    /** In a longer run, events would expire, and their deletions would match no write. */
    public static final int MAX_SECONDS = 3_600;

    private static final int INTERVALS = 10;
    /** A generator that lacks CPU time stretches the intervals, and so lowers the rate. */
    private static final double MAX_OVERRUN = 1.05;

    /** Returns the report, whose ratios are to the first system. */
    public String run(List<SystemUnderTest> systems) throws IOException, InterruptedException {
        List<LoadedCluster> clusters = new ArrayList<>();
        for (SystemUnderTest system : systems) {
            // Two tarballs may have the same label.
            clusters.add(start(system, (clusters.size() + 1) + ". " + system.label()));
        }
        double generatorBefore = generatorCpuSeconds();
        long beginNanos = System.nanoTime();
        load(clusters);
        double elapsedSeconds = (System.nanoTime() - beginNanos) / 1e9;
        double generatorCores = (generatorCpuSeconds() - generatorBefore) / elapsedSeconds;
        StringBuilder report = new StringBuilder();
        for (LoadedCluster cluster : clusters) {
            long events = cluster.finish();
            report.append(figure(
                    "%s: no call failed, and the watchers got all %,d events%n%s%n",
                    cluster.name, events, cluster.table((double) seconds / INTERVALS)));
        }
        report.append(figure("%sthe generator used %.2f cores", sums(clusters), generatorCores));
        if (elapsedSeconds > MAX_OVERRUN * seconds) {
            report.append(figure("%nthe load took %.1f s instead of %d: use an idle machine", elapsedSeconds, seconds));
        }
        return report.toString();
    }

    private LoadedCluster start(SystemUnderTest system, String name) throws IOException, InterruptedException {
        LoopbackCluster cluster = LoopbackCluster.start(system, folder);
        owner.accept(cluster);
        List<Long> pids = cluster.processes().stream().map(ProcessHandle::pid).toList();
        progress.accept(
                name + " has the processes " + pids + ", and member " + (system.leaderOf(cluster) + 1) + " leads");
        LeanConnections members = system.connectLean(cluster.endpoints());
        owner.accept(members);
        return new LoadedCluster(name, cluster, new ApiServerLoad(members));
    }

    private void load(List<LoadedCluster> clusters) throws InterruptedException {
        int perSecond = ApiServerLoad.CALLS_PER_SECOND * clusters.size();
        long perInterval = (long) perSecond * seconds / INTERVALS;
        long beginNanos = System.nanoTime();
        for (long number = 0; number < perInterval * INTERVALS; number++) {
            long dueNanos = beginNanos + (long) (number * 1e9 / perSecond);
            // Even a sleep of no time yields the core, so on a busy machine overdue calls would never catch up.
            if (dueNanos - System.nanoTime() > 0) {
                Pacer.sleepUntil(dueNanos);
            }
            if (number % perInterval == 0) {
                progress.accept("interval " + (number / perInterval + 1) + " of " + INTERVALS);
                clusters.forEach(LoadedCluster::sample);
            }
            clusters.get((int) (number % clusters.size())).startNextCall(dueNanos);
        }
        clusters.forEach(LoadedCluster::sample);
    }

    private static double generatorCpuSeconds() {
        return ProcessUsage.of(ProcessHandle.current()).cpuSeconds();
    }

    private static TextTable sums(List<LoadedCluster> clusters) {
        ToDoubleFunction<LoadedCluster> firstHalf =
                cluster -> cluster.cpuSecondsBefore(INTERVALS / 2) - cluster.cpuSecondsBefore(0);
        ToDoubleFunction<LoadedCluster> secondHalf =
                cluster -> cluster.cpuSecondsBefore(INTERVALS) - cluster.cpuSecondsBefore(INTERVALS / 2);
        TextTable table = new TextTable("CPU s", "before the load", "first half", "ratio", "second half", "ratio");
        for (LoadedCluster cluster : clusters) {
            double first = firstHalf.applyAsDouble(cluster);
            double second = secondHalf.applyAsDouble(cluster);
            table.row(
                    cluster.name,
                    figure("%.2f", cluster.cpuSecondsBefore(0)),
                    figure("%.2f", first),
                    figure("%.2f", first / firstHalf.applyAsDouble(clusters.getFirst())),
                    figure("%.2f", second),
                    figure("%.2f", second / secondHalf.applyAsDouble(clusters.getFirst())));
        }
        return table;
    }
}
