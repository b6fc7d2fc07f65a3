package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.MinMedianMax;
import io.lockstep.bench.compare.RoundResults;
import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.load.ClientLibraryAdapter;
import io.lockstep.bench.load.LoadClient;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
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
final class JavaClientCommand extends ClusterBenchCommand {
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

    private record Load(String name, LoadClient client, int inFlight) {}

    @Override
    boolean measure() throws IOException, InterruptedException {
        within("--rounds", rounds, 1, 100);
        within("--seconds", seconds, 1, LoadSpec.MAX_SECONDS);
        within("--first-warmup", warmupSeconds, 0, LoadSpec.MAX_SECONDS);
        SystemUnderTest other = named(peer);
        LoopbackCluster ours = start(system());
        LoopbackCluster theirs = start(other);
        LoadClient jetcd = own(ClientLibraryAdapter.jetcd(theirs.endpoints()));
        LoadClient numbered = own(ClientLibraryAdapter.lockstep(ours.endpoints(), true));
        LoadClient plain = own(ClientLibraryAdapter.lockstep(ours.endpoints(), false));
        LoadClient adders = own(ClientLibraryAdapter.adding(ours.endpoints(), ADDERS));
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
        List<RoundResults<LoadResult>> results = run(loads, rounds, seconds, List.of(ours, theirs));
        printLine(table(loads, results));
        return results.stream().allMatch(each -> each.sum(LoadResult::failed) == 0);
    }

    private List<RoundResults<LoadResult>> run(
            List<Load> loads, int times, int forSeconds, List<LoopbackCluster> clusters)
            throws IOException, InterruptedException {
        return RoundResults.inTurn(times, loads, (each, round) -> {
            LoadResult result = new LoadGenerator(each.client())
                    .run(load(WorkloadMix.PUT, each.inFlight(), 0, 0, forSeconds, options));
            for (LoopbackCluster cluster : clusters) {
                cluster.settle();
            }
            return result;
        });
    }

    private TextTable table(List<Load> loads, List<RoundResults<LoadResult>> results) {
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
            RoundResults<LoadResult> runs = results.get(i);
            MinMedianMax rate = runs.spread(LoadResult::perSecond);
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
