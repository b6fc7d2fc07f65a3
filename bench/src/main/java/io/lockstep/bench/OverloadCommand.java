package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.OverloadGenerator;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures a cluster's throughput, offers many times as much, and checks that the cluster serves and recovers. */
@Command(
        name = "overload",
        description = {
            "Offer a cluster many times the load that it can serve, and check that it keeps serving.",
            "",
            "By default, slow links between the members limit the cluster's throughput, so that one"
                    + " machine has enough CPU to offer ten times as much. To make the servers' CPU the limit"
                    + " instead, give servers and load separate CPUs: --link-mbit 0 --server-cpus 0 --load-cpus 1."
        })
final class OverloadCommand extends ClusterBenchCommand {
    private static final int RECOVERY_SECONDS = 10;
    private static final int RECOVERED_WITHIN_SECONDS = 5;
    private static final double KEPT = 0.9;

    @Option(names = "--mix", paramLabel = "MIX", description = "Load to run, as in \"kv bench load\".")
    String mix = "put";

    @Option(names = "--factor", paramLabel = "N", description = "Offered load, as a multiple of the normal throughput.")
    int factor = 10;

    @Option(names = "--seconds", paramLabel = "S", description = "Duration of the overload.")
    int seconds = 60;

    @Option(names = "--clients", paramLabel = "N", description = "Number of calls in flight under the normal load.")
    int clients = 64;

    @Option(names = "--warmup", paramLabel = "S", description = "Unmeasured time under the normal load at the start.")
    int warmupSeconds = 30;

    @Option(names = "--timeout", paramLabel = "S", description = "Deadline of each call.")
    int timeoutSeconds = 5;

    @Option(
            names = "--link-mbit",
            paramLabel = "N",
            description = "Bandwidth of each member's link to the others, in Mbit/s for each direction; 0 means no"
                    + " limit.")
    int linkMbit = 8;

    @Option(
            names = "--server-cpus",
            paramLabel = "LIST",
            showDefaultValue = Visibility.NEVER,
            description = "CPUs on which the servers run, in the syntax of taskset. Default: all.")
    String serverCpus = "";

    @Option(
            names = "--load-cpus",
            paramLabel = "LIST",
            showDefaultValue = Visibility.NEVER,
            description = "CPUs on which the load generator runs. Default: all.")
    String loadCpus = "";

    @Option(names = "--max-memory", paramLabel = "MIB", description = "Highest acceptable resident memory of a member.")
    long maxMemoryMiB = 1_024;

    @Mixin
    LoadOptions options = new LoadOptions(4_096);

    private record Criterion(String name, Object seen, String wanted, boolean held) {}

    @Override
    boolean measure() throws IOException, InterruptedException {
        LoadSpec normal = spec(clients, 0, warmupSeconds, 10);
        within("--link-mbit", linkMbit, 0, 1_000_000);
        List<String> pinning = serverCpus.isBlank() ? List.of() : List.of("taskset", "-c", serverCpus);
        SystemUnderTest pinned = new SystemUnderTest.Wrapped(pinning, system(), List.of());
        LoopbackCluster cluster = own(LoopbackCluster.start(pinned, servers.folder(), linkMbit * 125_000L));
        MemberStatusSampler sampler = own(new MemberStatusSampler(cluster));
        if (!loadCpus.isBlank()) {
            pin();
        }
        LoadSpec.Target target = LoadSpec.Target.of(cluster.endpoints(), LoadSpec.MAX_CLIENTS);
        return overload(own(new GrpcConnections(target, Duration.ofSeconds(timeoutSeconds))), sampler, normal);
    }

    private boolean overload(GrpcConnections connections, MemberStatusSampler sampler, LoadSpec normal)
            throws IOException, InterruptedException {
        LoadGenerator generator = new LoadGenerator(connections);
        if (normal.mix().reads()) {
            generator.preload(normal);
        }
        LoadResult before = generator.run(normal);
        printLine("normal: %,.0f/s, p99 %,.0f ms", before.perSecond(), before.p99Millis());

        int rate = (int) Math.min(LoadSpec.MAX_RATE_PER_SECOND, Math.round(before.perSecond() * factor));
        printLine("offering %,d/s for %d s", rate, seconds);
        OverloadGenerator overload = new OverloadGenerator(connections, spec(clients, rate, 0, seconds));
        List<OverloadGenerator.Second> flooded = overload.run();
        double kept = print(flooded) / before.perSecond();
        printLine("status requests answered during the overload: %s", sampler.answered());

        int recovered = recovery(generator, before);
        overload.drain();
        return verdict(sampler, kept, recovered);
    }

    /** Returns the first second after the overload in which the throughput is normal again, or 0 if there is none. */
    private int recovery(LoadGenerator generator, LoadResult before) throws IOException, InterruptedException {
        int recovered = 0;
        for (int second = 1; second <= RECOVERY_SECONDS; second++) {
            LoadResult now = generator.run(spec(clients, 0, 0, 1));
            printLine(
                    "second %2d after the overload: %,8.0f/s, p99 %,.0f ms", second, now.perSecond(), now.p99Millis());
            if (recovered == 0 && now.perSecond() >= KEPT * before.perSecond()) {
                recovered = second;
            }
        }
        return recovered;
    }

    /** Prints the table of the overload, and returns the mean number of successful calls a second. */
    private double print(List<OverloadGenerator.Second> flooded) {
        TextTable table = new TextTable("second", "offered", "answered", "refused", "late", "given up");
        long answered = 0;
        for (int i = 0; i < flooded.size(); i++) {
            OverloadGenerator.Second second = flooded.get(i);
            answered += second.answered().sum();
            if (i % 5 == 0 || i == flooded.size() - 1) {
                table.row(
                        Integer.toString(i + 1),
                        second.offered().sum(),
                        second.answered().sum(),
                        second.refused().sum(),
                        second.late().sum(),
                        second.givenUp().sum());
            }
        }
        printLine(table);
        return (double) answered / flooded.size();
    }

    private boolean verdict(MemberStatusSampler sampler, double kept, int recoveredSecond) {
        boolean alive = sampler.allAlive();
        int changes = sampler.leaderChanges();
        long memory = sampler.maxResidentMiB();
        List<Criterion> criteria = List.of(
                new Criterion("members that exited", alive ? "none" : "some", "none", alive),
                new Criterion("leader changes", changes, "0", changes == 0),
                new Criterion(
                        "memory of a member, MiB", memory, figure("<= %,d", maxMemoryMiB), memory <= maxMemoryMiB),
                new Criterion("throughput kept, %", Math.round(kept * 100), ">= 90", kept >= KEPT),
                new Criterion(
                        "normal again in second",
                        recoveredSecond == 0 ? "none" : recoveredSecond,
                        "<= " + RECOVERED_WITHIN_SECONDS,
                        recoveredSecond > 0 && recoveredSecond <= RECOVERED_WITHIN_SECONDS));
        TextTable table = new TextTable("", "seen", "wanted", "");
        criteria.forEach(each -> table.row(each.name(), each.seen(), each.wanted(), each.held() ? "yes" : "NO"));
        printLine(table);
        return criteria.stream().allMatch(Criterion::held);
    }

    private LoadSpec spec(int outstanding, int rate, int warmup, int length) {
        return load(checked(() -> WorkloadMix.ofLabel(mix)), outstanding, rate, warmup, length, options);
    }

    /** Pins all threads of this process to the CPUs of {@code --load-cpus}. New threads inherit the affinity. */
    private void pin() throws IOException, InterruptedException {
        Process pinning = new ProcessBuilder(
                        "taskset",
                        "-apc",
                        loadCpus,
                        Long.toString(ProcessHandle.current().pid()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (!pinning.waitFor(10, TimeUnit.SECONDS) || pinning.exitValue() != 0) {
            throw new LoadFailedException("taskset cannot pin this process to CPUs " + loadCpus
                    + ": choose others with --load-cpus (lscpu lists them)");
        }
    }
}
