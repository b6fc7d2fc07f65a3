package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.RoundResults;
import io.lockstep.bench.watch.WatchResult;
import io.lockstep.text.TextTable;
import java.util.stream.Stream;

/** The results of one watch load on two systems. Ratios are subject to peer, so the subject is better below 1. */
record WatchComparison(String subject, String peer, RoundResults<WatchRun> ours, RoundResults<WatchRun> theirs) {
    /** @param cpuMillis the CPU time of all members for one put and its events */
    record WatchRun(WatchResult result, double cpuMillis) {
        boolean isWhole() {
            return result.failedPuts() == 0 && result.missing() == 0 && result.astray() == 0;
        }
    }

    /** Whether every put succeeded, and every watcher was notified of it once and in order. */
    boolean areWhole() {
        return Stream.concat(ours.results().stream(), theirs.results().stream()).allMatch(WatchRun::isWhole);
    }

    @Override
    public String toString() {
        TextTable table = new TextTable(
                "pair",
                subject + " p50 ms",
                peer + " p50 ms",
                subject + " p99 ms",
                peer + " p99 ms",
                "ratio",
                subject + " CPU ms/put",
                peer + " CPU ms/put",
                "ratio");
        for (int pair = 0; pair < ours.results().size(); pair++) {
            WatchRun our = ours.results().get(pair);
            WatchRun their = theirs.results().get(pair);
            table.row(
                    Integer.toString(pair + 1),
                    figure("%.2f", our.result().p50Millis()),
                    figure("%.2f", their.result().p50Millis()),
                    figure("%.2f", our.result().p99Millis()),
                    figure("%.2f", their.result().p99Millis()),
                    figure("%.2f", our.result().p99Millis() / their.result().p99Millis()),
                    figure("%.2f", our.cpuMillis()),
                    figure("%.2f", their.cpuMillis()),
                    figure("%.2f", our.cpuMillis() / their.cpuMillis()));
        }
        TextTable ratios = new TextTable(subject + " / " + peer, "min", "median", "max");
        ours.ratioTo(theirs, run -> run.result().p99Millis()).addTo(ratios, "p99", "%.2f");
        ours.ratioTo(theirs, WatchRun::cpuMillis).addTo(ratios, "CPU", "%.2f");
        return table + "\n" + ratios + (areWhole() ? "" : "Puts failed, or events did not reach every watcher once.\n");
    }
}
