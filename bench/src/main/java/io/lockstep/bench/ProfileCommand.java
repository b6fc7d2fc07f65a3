package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.bench.profile.CpuProfile;
import io.lockstep.bench.profile.CpuProfiler;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Profiles the CPU time of the members under a load. */
@Command(
        name = "profile",
        description = {
            "Profile three members under load, and show their CPU time as a table and a flame graph.",
            "",
            "Kernel functions appear only if you are root, or if kernel.perf_event_paranoid is at most 1."
        })
final class ProfileCommand extends ClusterBenchCommand {
    private static final int PAUSE_SECONDS = 1;

    @Option(names = "--mix", paramLabel = "MIX", description = "Load to run, as in \"kv bench load\".")
    String mix = "put";

    @Option(names = "--clients", paramLabel = "N", description = "Number of calls in flight.")
    int clients = 64;

    @Option(names = "--seconds", paramLabel = "S", description = "Duration of the profile.")
    int seconds = 10;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            description = "Time for which the same load runs with 64 clients before the profile.")
    int warmupSeconds = 90;

    @Option(names = "--html", paramLabel = "FILE", description = "File for the flame graph.")
    Path html = Path.of("profile.html");

    @Mixin
    LoadOptions options = new LoadOptions();

    @Override
    boolean measure() throws IOException, InterruptedException {
        SystemUnderTest system = system();
        if (!(system instanceof SystemUnderTest.Lockstep)) {
            throw usage("--system is " + system.label() + "; only lockstep can be profiled");
        }
        WorkloadMix calls = checked(() -> WorkloadMix.ofLabel(mix).requirePlain());
        LoadSpec warmUp = load(calls, Comparison.WARM_UP_CLIENTS, 0, 0, warmupSeconds, options);
        LoadSpec load = load(calls, clients, 0, PAUSE_SECONDS, seconds, options);
        requireWritable("--html", html);
        return profile(start(system), warmUp, load);
    }

    private boolean profile(LoopbackCluster cluster, LoadSpec warmUp, LoadSpec load)
            throws IOException, InterruptedException {
        LoadGenerator generator = new LoadGenerator(connect(cluster, Comparison.WARM_UP_CLIENTS));
        generator.preload(load);
        printLine("warming up for %d s", warmupSeconds);
        generator.run(warmUp);
        long leader = cluster.processes().get(cluster.leader()).pid();
        CpuProfiler profiler = new CpuProfiler(cluster.folder());
        CpuProfile profile = new CpuProfile();
        LoadResult result = generator.runDuring(load, () -> {
            cluster.processes().forEach(profiler::start);
            TimeUnit.SECONDS.sleep(seconds);
            for (ProcessHandle member : cluster.processes()) {
                profiler.stop(member, member.pid() == leader ? "leader" : "followers", profile);
            }
        });
        print(result, profile);
        profile.writeFlameGraph(
                figure("%,.1f", profile.seconds()) + " s of CPU time: " + mix + ", " + clients + " clients", html);
        printLine("flame graph: %s", html);
        return true;
    }

    private void print(LoadResult result, CpuProfile profile) {
        printLine(
                "%s, %d clients: %,.0f a second, %.2f ms of CPU time each on all members together",
                mix, clients, result.perSecond(), 1_000 * profile.seconds() / result.operations());
        TextTable table = new TextTable("CPU time", "seconds", "share");
        profile.byCategory().entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .forEach(category -> table.row(
                        category.getKey().toString(),
                        figure("%,.2f", category.getValue()),
                        figure("%.0f %%", 100 * category.getValue() / profile.seconds())));
        printLine(table);
    }
}
