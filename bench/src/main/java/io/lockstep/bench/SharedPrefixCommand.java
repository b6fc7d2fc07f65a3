package io.lockstep.bench;

import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.bench.sharing.CatchUpMeasurement;
import io.lockstep.bench.sharing.PutOverheadMeasurement;
import io.lockstep.bench.sharing.ReplicationLagMeasurement;
import io.lockstep.bench.sharing.SharedPrefixLink;
import io.lockstep.bench.sharing.SiteUnderLoad;
import io.lockstep.harness.cluster.LoopbackCluster;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts two sites, and runs the chosen parts, each below a shared prefix of its own. */
@Command(
        name = "sharing",
        description = {
            "Measure two sites that share a prefix. All members run on this machine.",
            "",
            "cost: puts and bytes outside and inside the prefix, next to a third cluster that shares nothing.",
            "lag: how long a put takes to reach the other site, while both write.",
            "cut: how long the sites take to converge after their link was cut, while both write the same keys.",
            "first: how long a first connection takes, while the site that has the keys writes them.",
            "",
            "Each part ends by checking that both sites have the same keys, values and conflicts."
        })
final class SharedPrefixCommand extends ClusterBenchCommand {
    private static final int WARMUP_SECONDS = 2;

    /** The constants are in lower case, as users type them. */
    enum Part {
        cost,
        lag,
        cut,
        first
    }

    @Option(
            names = "--parts",
            defaultValue = "cost,lag,cut,first",
            split = ",",
            paramLabel = "PART",
            description = "Parts to run.")
    List<Part> parts = List.of();

    @Option(names = "--clients", paramLabel = "N", description = "cost: number of puts in flight.")
    int clients = 64;

    @Option(names = "--rounds", paramLabel = "N", description = "cost: number of runs of each kind of put.")
    int rounds = 8;

    @Option(names = "--seconds", paramLabel = "S", description = "cost: duration of each run.")
    int seconds = 5;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "lag, cut and first: puts a second at each site that writes.")
    int rate = 1_000;

    @Option(names = "--lag-seconds", paramLabel = "S", description = "lag: duration of the run.")
    int lagSeconds = 60;

    @Option(names = "--cut-seconds", paramLabel = "S", description = "cut: time for which the link is cut.")
    int cutSeconds = 60;

    @Option(names = "--first-keys", paramLabel = "N", description = "first: number of keys, instead of --keys.")
    int firstKeys = 1_000_000;

    @Option(
            names = "--first-warmup",
            paramLabel = "S",
            description = "Duration of each warm-up with puts before the first run; 0 for none.")
    int firstWarmup = 45;

    @Mixin
    LoadOptions options = new LoadOptions();

    @Override
    boolean measure() throws IOException, InterruptedException {
        within("--clients", clients, 1, LoadSpec.MAX_CLIENTS);
        within("--rounds", rounds, 1, 100);
        within("--seconds", seconds, 1, LoadSpec.MAX_SECONDS);
        within("--rate", rate, 1, LoadSpec.MAX_RATE_PER_SECOND);
        within("--lag-seconds", lagSeconds, 1, LoadSpec.MAX_SECONDS);
        within("--cut-seconds", cutSeconds, 1, LoadSpec.MAX_SECONDS);
        within("--first-keys", firstKeys, 1, LoadSpec.KeySpec.MAX_COUNT);
        within("--first-warmup", firstWarmup, 0, LoadSpec.MAX_SECONDS);
        if (systemName.startsWith("etcd")) {
            throw usage("--system is " + systemName + "; only lockstep can share a prefix");
        }
        LoadSpec highest = load(WorkloadMix.PUT, clients, 0, 0, seconds, options);
        SiteUnderLoad a = own(new SiteUnderLoad(start(system()), clients));
        SiteUnderLoad b = own(new SiteUnderLoad(start(system()), clients));
        return runParts(a, b, highest);
    }

    private boolean runParts(SiteUnderLoad a, SiteUnderLoad b, LoadSpec highest)
            throws IOException, InterruptedException {
        if (firstWarmup > 0) {
            printLine("warming up");
            new SharedPrefixLink(a, b, "warm/").warmUp(highest.lasting(firstWarmup));
        }
        long failed = 0;
        for (Part part : parts.stream().distinct().toList()) {
            SharedPrefixLink link = new SharedPrefixLink(a, b, part + "/");
            switch (part) {
                case cost -> failed += cost(link, highest);
                case lag -> lag(link);
                case cut -> cut(link);
                case first -> first(link, highest);
            }
            printLine("%s", link.verify());
        }
        failed += reportFailures("a", a) + reportFailures("b", b);
        printLine("%nfailed puts: %,d", failed);
        return failed == 0;
    }

    /** Prints the status codes of a site's failed puts, and returns how many failed. */
    private long reportFailures(String name, SiteUnderLoad site) {
        site.failedPuts().forEach((code, count) -> printLine("%,d puts at %s failed with %s", count, name, code));
        return site.failedPuts().values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns how many puts failed at the cluster that shares nothing. */
    private long cost(SharedPrefixLink link, LoadSpec highest) throws IOException, InterruptedException {
        printLine("%ncost: %,d keys with values of %,d bytes", options.keys, options.valueBytes);
        try (LoopbackCluster third = LoopbackCluster.start(system(), servers.folder());
                SiteUnderLoad alone = new SiteUnderLoad(third, clients)) {
            PutOverheadMeasurement overhead = new PutOverheadMeasurement(alone, link);
            printLine(overhead.bytes(highest));
            if (firstWarmup > 0) {
                overhead.warmUp(highest.lasting(firstWarmup));
            }
            printLine("");
            printLine(overhead.rates(highest, rounds));
            return reportFailures("the cluster that shares nothing", alone);
        }
    }

    private void lag(SharedPrefixLink link) throws IOException, InterruptedException {
        printLine("%nlag: %,d puts a second at each site for %,d s", rate, lagSeconds);
        printLine(new ReplicationLagMeasurement(link)
                .measure(load(WorkloadMix.PUT, 1, rate, WARMUP_SECONDS, lagSeconds, options)));
    }

    private void cut(SharedPrefixLink link) throws IOException, InterruptedException {
        printLine("%ncut: %,d s, with %,d puts a second at each site on %,d keys", cutSeconds, rate, options.keys);
        printLine(new CatchUpMeasurement(link).afterCut(load(WorkloadMix.PUT, 1, rate, 0, cutSeconds, options)));
    }

    private void first(SharedPrefixLink link, LoadSpec highest) throws IOException, InterruptedException {
        printLine(
                "%nfirst: %,d keys with values of %,d bytes, and %,d puts a second",
                firstKeys, options.valueBytes, rate);
        LoadSpec.KeySpec keys = new LoadSpec.KeySpec(firstKeys, highest.keys().zipf(), options.valueBytes);
        printLine(new CatchUpMeasurement(link)
                .firstConnection(new LoadSpec(WorkloadMix.PUT, 1, rate, WARMUP_SECONDS, 1, keys, options.seed)));
    }
}
