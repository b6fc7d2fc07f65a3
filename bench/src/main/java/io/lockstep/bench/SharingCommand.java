package io.lockstep.bench;

import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.Mix;
import io.lockstep.bench.sharing.CatchUp;
import io.lockstep.bench.sharing.Lag;
import io.lockstep.bench.sharing.Link;
import io.lockstep.bench.sharing.LoadedSite;
import io.lockstep.bench.sharing.PutCost;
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
final class SharingCommand extends ClusterCommand {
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
        LoadSpec highest = load(Mix.PUT, clients, 0, 0, seconds, options);
        LoadedSite a = own(new LoadedSite(start(system()), clients));
        LoadedSite b = own(new LoadedSite(start(system()), clients));
        return runParts(a, b, highest);
    }

    private boolean runParts(LoadedSite a, LoadedSite b, LoadSpec highest) throws IOException, InterruptedException {
        if (firstWarmup > 0) {
            say("warming up");
            new Link(a, b, "warm/").warmUp(highest.lasting(firstWarmup));
        }
        long failed = 0;
        for (Part part : parts.stream().distinct().toList()) {
            Link link = new Link(a, b, part + "/");
            switch (part) {
                case cost -> failed += cost(link, highest);
                case lag -> lag(link);
                case cut -> cut(link);
                case first -> first(link, highest);
            }
            say("%s", link.verify());
        }
        failed += reportFailures("a", a) + reportFailures("b", b);
        say("%nfailed puts: %,d", failed);
        return failed == 0;
    }

    /** Prints the status codes of a site's failed puts, and returns how many failed. */
    private long reportFailures(String name, LoadedSite site) {
        site.failedPuts().forEach((code, count) -> say("%,d puts at %s failed with %s", count, name, code));
        return site.failedPuts().values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns how many puts failed at the cluster that shares nothing. */
    private long cost(Link link, LoadSpec highest) throws IOException, InterruptedException {
        say("%ncost: %,d keys with values of %,d bytes", options.keys, options.valueBytes);
        try (LoopbackCluster third = LoopbackCluster.start(system(), servers.folder());
                LoadedSite alone = new LoadedSite(third, clients)) {
            PutCost cost = new PutCost(alone, link);
            say(cost.bytes(highest));
            if (firstWarmup > 0) {
                cost.warmUp(highest.lasting(firstWarmup));
            }
            say("");
            say(cost.rates(highest, rounds));
            return reportFailures("the cluster that shares nothing", alone);
        }
    }

    private void lag(Link link) throws IOException, InterruptedException {
        say("%nlag: %,d puts a second at each site for %,d s", rate, lagSeconds);
        say(new Lag(link).measure(load(Mix.PUT, 1, rate, WARMUP_SECONDS, lagSeconds, options)));
    }

    private void cut(Link link) throws IOException, InterruptedException {
        say("%ncut: %,d s, with %,d puts a second at each site on %,d keys", cutSeconds, rate, options.keys);
        say(new CatchUp(link).afterCut(load(Mix.PUT, 1, rate, 0, cutSeconds, options)));
    }

    private void first(Link link, LoadSpec highest) throws IOException, InterruptedException {
        say("%nfirst: %,d keys with values of %,d bytes, and %,d puts a second", firstKeys, options.valueBytes, rate);
        LoadSpec.KeySpec keys = new LoadSpec.KeySpec(firstKeys, highest.keys().zipf(), options.valueBytes);
        say(new CatchUp(link).firstConnection(new LoadSpec(Mix.PUT, 1, rate, WARMUP_SECONDS, 1, keys, options.seed)));
    }
}
