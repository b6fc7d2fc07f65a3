package io.lockstep.bench;

import io.lockstep.bench.compare.ServerSystem;
import io.lockstep.bench.load.Connections;
import io.lockstep.bench.load.Flood;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.Mix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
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
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class OverloadCommand extends ClusterCommand {
    private static final int RECOVERY_SECONDS = 10;
    private static final int RECOVERED_WITHIN_SECONDS = 5;
    private static final double KEPT = 0.9;

    @Option(
            names = "--mix",
            defaultValue = "put",
            paramLabel = "MIX",
            description = "Load to run, as in \"kv bench load\". Default: ${DEFAULT-VALUE}.")
    String mix = "put";

    @Option(
            names = "--factor",
            defaultValue = "10",
            paramLabel = "N",
            description = "Offered load, as a multiple of the normal throughput. Default: ${DEFAULT-VALUE}.")
    int factor;

    @Option(
            names = "--seconds",
            defaultValue = "60",
            paramLabel = "S",
            description = "Duration of the overload. Default: ${DEFAULT-VALUE}.")
    int seconds;

    @Option(
            names = "--clients",
            defaultValue = "64",
            paramLabel = "N",
            description = "Number of calls in flight under the normal load. Default: ${DEFAULT-VALUE}.")
    int clients;

    @Option(
            names = "--warmup",
            defaultValue = "30",
            paramLabel = "S",
            description = "Unmeasured time under the normal load at the start. Default: ${DEFAULT-VALUE}.")
    int warmupSeconds;

    @Option(
            names = "--timeout",
            defaultValue = "5",
            paramLabel = "S",
            description = "Deadline of each call. Default: ${DEFAULT-VALUE}.")
    int timeoutSeconds;

    @Option(
            names = "--link-mbit",
            defaultValue = "8",
            paramLabel = "N",
            description = "Bandwidth of each member's link to the others, in Mbit/s for each direction; 0 means no"
                    + " limit. Default: ${DEFAULT-VALUE}.")
    int linkMbit;

    @Option(
            names = "--server-cpus",
            defaultValue = "",
            paramLabel = "LIST",
            description = "CPUs on which the servers run, in the syntax of taskset. Default: all.")
    String serverCpus = "";

    @Option(
            names = "--load-cpus",
            defaultValue = "",
            paramLabel = "LIST",
            description = "CPUs on which the load generator runs. Default: all.")
    String loadCpus = "";

    @Option(
            names = "--max-memory",
            defaultValue = "1024",
            paramLabel = "MIB",
            description = "Highest acceptable resident memory of a member. Default: ${DEFAULT-VALUE}.")
    long maxMemoryMiB;

    @Mixin
    LoadOptions options = new LoadOptions(4_096);

    private record Outcome(
            double normal, double kept, int recoveredSecond, boolean alive, int leaderChanges, long residentMiB) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        LoadSpec normal = spec(clients, 0, warmupSeconds, 10);
        within("--link-mbit", linkMbit, 0, 1_000_000);
        ServerSystem named = servers.system(command);
        ServerSystem system = serverCpus.isBlank() ? named : new ServerSystem.Pinned(named, serverCpus);
        return measure(system, linkMbit * 125_000L, cluster -> {
            try (Observer observer = new Observer(cluster)) {
                if (!loadCpus.isBlank()) {
                    pin();
                }
                return verdict(measure(cluster, observer, normal));
            }
        });
    }

    private Outcome measure(LoopbackCluster cluster, Observer observer, LoadSpec normal) throws InterruptedException {
        LoadSpec.Target target = LoadSpec.Target.of(cluster.endpoints(), LoadSpec.MAX_CLIENTS);
        try (Connections connections = new Connections(target, Duration.ofSeconds(timeoutSeconds))) {
            LoadGenerator generator = new LoadGenerator(connections);
            if (normal.mix().reads()) {
                generator.preload(normal);
            }
            LoadResult before = generator.run(normal);
            say(
                    "normal: %,.0f/s, p99 %,.0f ms",
                    before.perSecond(), before.latencyMicros().p99() / 1_000);

            int rate = (int) Math.min(LoadSpec.MAX_RATE_PER_SECOND, Math.round(before.perSecond() * factor));
            say("offering %,d/s for %d s", rate, seconds);
            Flood flood = new Flood(connections, spec(clients, rate, 0, seconds));
            List<Flood.Second> flooded = flood.run();
            double kept = print(flooded) / before.perSecond();
            say("status answered meanwhile: %s", observer.answered());

            int recovered = recovery(generator, before);
            flood.drain();
            return new Outcome(
                    before.perSecond(),
                    kept,
                    recovered,
                    observer.allAlive(),
                    observer.leaderChanges(),
                    observer.maxResidentMiB());
        }
    }

    /** Returns the first second after the overload in which the throughput is normal again, or 0 if there is none. */
    private int recovery(LoadGenerator generator, LoadResult before) throws InterruptedException {
        int recovered = 0;
        for (int second = 1; second <= RECOVERY_SECONDS; second++) {
            LoadResult now = generator.run(spec(clients, 0, 0, 1));
            say(
                    "second %2d after it: %,8.0f/s, p99 %,.0f ms",
                    second, now.perSecond(), now.latencyMicros().p99() / 1_000);
            if (recovered == 0 && now.perSecond() >= KEPT * before.perSecond()) {
                recovered = second;
            }
        }
        return recovered;
    }

    /** Prints the table of the overload, and returns the mean number of successful calls a second. */
    private double print(List<Flood.Second> flooded) {
        TextTable table = new TextTable("second", "offered", "answered", "refused", "late", "given up");
        long answered = 0;
        for (int i = 0; i < flooded.size(); i++) {
            Flood.Second second = flooded.get(i);
            answered += second.answered().sum();
            if (i % 5 == 0 || i == flooded.size() - 1) {
                table.row(
                        Integer.toString(i + 1),
                        figure(second.offered().sum()),
                        figure(second.answered().sum()),
                        figure(second.refused().sum()),
                        figure(second.late().sum()),
                        figure(second.givenUp().sum()));
            }
        }
        say(table);
        return (double) answered / flooded.size();
    }

    private boolean verdict(Outcome outcome) {
        TextTable table = new TextTable("", "seen", "wanted", "");
        boolean recovered = outcome.recoveredSecond > 0 && outcome.recoveredSecond <= RECOVERED_WITHIN_SECONDS;
        row(table, "members that ended", outcome.alive ? "none" : "some", "none", outcome.alive);
        row(table, "leader changes", Integer.toString(outcome.leaderChanges), "0", outcome.leaderChanges == 0);
        row(
                table,
                "memory of a member, MiB",
                figure(outcome.residentMiB),
                "<= " + figure(maxMemoryMiB),
                outcome.residentMiB <= maxMemoryMiB);
        row(table, "throughput kept, %", figure(Math.round(outcome.kept * 100)), ">= 90", outcome.kept >= KEPT);
        row(
                table,
                "normal again in second",
                outcome.recoveredSecond == 0 ? "none" : Integer.toString(outcome.recoveredSecond),
                "<= " + RECOVERED_WITHIN_SECONDS,
                recovered);
        say(table);
        return outcome.alive
                && outcome.leaderChanges == 0
                && outcome.residentMiB <= maxMemoryMiB
                && outcome.kept >= KEPT
                && recovered;
    }

    private static void row(TextTable table, String what, String seen, String wanted, boolean held) {
        table.row(what, seen, wanted, held ? "yes" : "NO");
    }

    private LoadSpec spec(int outstanding, int rate, int warmup, int length) {
        return load(checked(() -> Mix.ofLabel(mix)), outstanding, rate, warmup, length, options);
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
