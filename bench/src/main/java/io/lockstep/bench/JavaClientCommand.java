package io.lockstep.bench;

import static io.lockstep.bench.compare.Figures.figure;

import io.lockstep.bench.compare.Rounds;
import io.lockstep.bench.compare.ServerSystem;
import io.lockstep.bench.compare.Spread;
import io.lockstep.bench.load.Caller;
import io.lockstep.bench.load.JavaClients;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.Mix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the Java client on Lockstep with jetcd on etcd. */
@Command(
        name = "client",
        description = {
            "Measure the Java client next to jetcd on etcd.",
            "",
            "The loads take turns: puts with 1,000 in flight and with one, as numbered writes and as plain calls, and additions to one key by 50 clients. Exits with 1 if a call fails."
        })
final class JavaClientCommand extends ClusterCommand {
    private static final int IN_FLIGHT = 1_000;
    private static final int ADDERS = 50;

    @Option(names = "--peer", paramLabel = "SYSTEM", description = "System that jetcd uses.")
    String peer = "etcd";

    @Option(names = "--rounds", paramLabel = "N", description = "Number of runs of each load.")
    int rounds = 5;

    @Option(names = "--seconds", paramLabel = "S", description = "Measured time of each run.")
    int seconds = 3;

    @Option(
            names = "--first-warmup",
            paramLabel = "S",
            description = "Unmeasured time of each load before the first round.")
    int warmupSeconds = 20;

    @Mixin
    LoadOptions options = new LoadOptions();

    private record Load(String name, Caller caller, int inFlight) {}

    @Override
    boolean measure() throws IOException, InterruptedException {
        within("--rounds", rounds, 1, 100);
        within("--seconds", seconds, 1, LoadSpec.MAX_SECONDS);
        within("--first-warmup", warmupSeconds, 0, LoadSpec.MAX_SECONDS);
        ServerSystem other = named(peer);
        LoopbackCluster ours = start(system());
        LoopbackCluster theirs = start(other);
        Caller jetcd = own(JavaClients.jetcd(theirs.endpoints()));
        Caller numbered = own(JavaClients.lockstep(ours.endpoints(), true));
        Caller plain = own(JavaClients.lockstep(ours.endpoints(), false));
        Caller adders = own(JavaClients.adding(ours.endpoints(), ADDERS));
        List<Load> loads = List.of(
                new Load("put, jetcd on " + other.label(), jetcd, IN_FLIGHT),
                new Load("put, numbered", numbered, IN_FLIGHT),
                new Load("put, plain", plain, IN_FLIGHT),
                new Load("add, " + ADDERS + " clients", adders, ADDERS),
                new Load("put, numbered", numbered, 1),
                new Load("put, plain", plain, 1));
        if (warmupSeconds > 0) {
            run(loads, 1, warmupSeconds, List.of(ours, theirs));
        }
        List<Rounds<LoadResult>> results = run(loads, rounds, seconds, List.of(ours, theirs));
        say(table(loads, results));
        return results.stream().allMatch(each -> each.sum(LoadResult::failed) == 0);
    }

    private List<Rounds<LoadResult>> run(List<Load> loads, int times, int forSeconds, List<LoopbackCluster> clusters)
            throws IOException, InterruptedException {
        return Rounds.inTurn(times, loads, (each, round) -> {
            LoadResult result =
                    new LoadGenerator(each.caller()).run(load(Mix.PUT, each.inFlight(), 0, 0, forSeconds, options));
            for (LoopbackCluster cluster : clusters) {
                cluster.settle();
            }
            return result;
        });
    }

    private TextTable table(List<Load> loads, List<Rounds<LoadResult>> results) {
        TextTable table = new TextTable(
                "median of " + rounds,
                "in flight",
                "a second",
                "lowest",
                "highest",
                "jetcd = 1",
                "p50 ms",
                "p99 ms",
                "failed");
        double ofJetcd = results.get(0).median(LoadResult::perSecond);
        for (int i = 0; i < loads.size(); i++) {
            Load each = loads.get(i);
            Rounds<LoadResult> runs = results.get(i);
            Spread rate = runs.spread(LoadResult::perSecond);
            table.row(
                    each.name(),
                    (long) each.inFlight(),
                    figure("%,.0f", rate.median()),
                    figure("%,.0f", rate.least()),
                    figure("%,.0f", rate.greatest()),
                    each.inFlight() == IN_FLIGHT ? figure("%.1f", rate.median() / ofJetcd) : "",
                    figure("%,.2f", runs.median(LoadResult::p50Millis)),
                    figure("%,.2f", runs.median(LoadResult::p99Millis)),
                    runs.sum(LoadResult::failed));
        }
        return table;
    }
}
