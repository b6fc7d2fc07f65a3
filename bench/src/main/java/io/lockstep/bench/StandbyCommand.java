package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.StandbyLoadRunner.Turn;
import io.lockstep.bench.compare.MinMedianMax;
import io.lockstep.bench.compare.RoundResults;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.List;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares a cluster that has a standby with one that has none, at a fixed rate of puts and at full speed. */
@Command(
        name = "standby",
        description = {
            "Measure what a standby costs its source, and how far it lags.",
            "",
            "Two clusters of --system take turns, and a Lockstep standby follows one of them. All nine"
                    + " members run on this machine."
        })
final class StandbyCommand extends ClusterBenchCommand {
    @Option(names = "--rate", paramLabel = "N", description = "Puts a second of the fixed-rate load.")
    int rate = 1_000;

    @Option(names = "--clients", paramLabel = "N", description = "Number of puts in flight at full speed.")
    int clients = 64;

    @Option(names = "--pairs", paramLabel = "N", description = "Number of runs of each load on each cluster.")
    int pairs = 5;

    @Option(names = "--seconds", paramLabel = "S", description = "Duration of each run.")
    int seconds = 5;

    @Option(
            names = "--first-warmup",
            paramLabel = "S",
            description = "Time for which each cluster is warmed up with puts before the first run.")
    int firstWarmup = 90;

    @Mixin
    LoadOptions options = new LoadOptions();

    @Override
    boolean measure() throws IOException, InterruptedException {
        within("--rate", rate, 1, LoadSpec.MAX_RATE_PER_SECOND);
        within("--pairs", pairs, 1, 100);
        within("--first-warmup", firstWarmup, 1, LoadSpec.MAX_SECONDS);
        LoadSpec steady = load(WorkloadMix.PUT, 1, rate, 0, seconds, options);
        LoadSpec highest = load(WorkloadMix.PUT, clients, 0, 0, seconds, options);
        LoopbackCluster single = start(system());
        StandbyLoadRunner alone = loadRunner(single, single);
        StandbyLoadRunner followed = loadRunner(start(system()), start(named("lockstep")));
        followed.follow();
        printLine("warming up for %d s each", firstWarmup);
        alone.run(highest.lasting(firstWarmup));
        followed.run(highest.lasting(firstWarmup));
        long failed = compare(alone, followed, highest) + compare(alone, followed, steady);
        printLine("%nfailed puts: %,d", failed);
        return failed == 0;
    }

    private StandbyLoadRunner loadRunner(LoopbackCluster source, LoopbackCluster standby) {
        return new StandbyLoadRunner(source, standby, connect(source, clients), connect(standby, 1));
    }

    /** Prints the table of one load, and returns how many puts failed. */
    private long compare(StandbyLoadRunner alone, StandbyLoadRunner followed, LoadSpec load)
            throws IOException, InterruptedException {
        List<RoundResults<Turn>> all =
                RoundResults.inTurn(pairs, List.of(alone, followed), (side, pair) -> side.run(load));
        TextTable table = new TextTable(
                LoadSpec.pace(load.clients(), load.ratePerSecond()),
                "alone",
                "with a standby",
                "ratio",
                "lowest to highest");
        rowOfBoth(table, "puts a second", all, turn -> turn.puts().perSecond());
        rowOfBoth(table, "p99 of puts, ms", all, turn -> turn.puts().p99Millis());
        rowOfBoth(table, "source's CPU, µs a put", all, Turn::sourceCpuMicros);
        rowOfStandby(table, "standby's CPU, µs a put", all.get(1), Turn::standbyCpuMicros);
        rowOfStandby(table, "p50 of lag, ms", all.get(1), turn -> turn.lag().millisAt(50));
        rowOfStandby(table, "p99 of lag, ms", all.get(1), turn -> turn.lag().millisAt(99));
        printLine("");
        printLine(table);
        return all.stream()
                .mapToLong(side -> side.sum(turn -> turn.puts().failed()))
                .sum();
    }

    /** @param both the runs without a standby, and those with one */
    private static void rowOfBoth(
            TextTable table, String what, List<RoundResults<Turn>> both, ToDoubleFunction<Turn> value) {
        MinMedianMax ratio = both.get(1).ratioTo(both.get(0), value);
        table.row(
                what,
                figure("%,.1f", both.get(0).median(value)),
                figure("%,.1f", both.get(1).median(value)),
                figure("%.2f", ratio.median()),
                ratio.range("%.2f"));
    }

    private static void rowOfStandby(
            TextTable table, String what, RoundResults<Turn> runs, ToDoubleFunction<Turn> value) {
        table.row(what, "", figure("%,.1f", runs.median(value)), "", "");
    }
}
