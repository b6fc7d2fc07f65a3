package io.lockstep.bench;

import io.lockstep.bench.compare.Spread;
import io.lockstep.bench.watch.WatchResult;
import io.lockstep.text.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The results of one watch load on two systems. Ratios are subject to peer, so the subject is better below 1. */
final class WatchPairs {
    private final String subject;
    private final String peer;
    private final List<Run> ours = new ArrayList<>();
    private final List<Run> theirs = new ArrayList<>();

    WatchPairs(String subject, String peer) {
        this.subject = subject;
        this.peer = peer;
    }

    /** @param cpuMillis the CPU time of all members for one put and its events */
    record Run(WatchResult result, double cpuMillis) {
        boolean isWhole() {
            return result.failedPuts() == 0 && result.missing() == 0 && result.astray() == 0;
        }
    }

    void subject(Run run) {
        ours.add(run);
    }

    void peer(Run run) {
        theirs.add(run);
    }

    /** Whether every put succeeded, and every watcher was notified of it once and in order. */
    boolean areWhole() {
        return Stream.concat(ours.stream(), theirs.stream()).allMatch(Run::isWhole);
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
        List<Double> latencies = new ArrayList<>();
        List<Double> cpuTimes = new ArrayList<>();
        for (int pair = 0; pair < ours.size(); pair++) {
            Run our = ours.get(pair);
            Run their = theirs.get(pair);
            latencies.add(our.result().p99Millis() / their.result().p99Millis());
            cpuTimes.add(our.cpuMillis() / their.cpuMillis());
            table.row(
                    Integer.toString(pair + 1),
                    figure(our.result().p50Millis()),
                    figure(their.result().p50Millis()),
                    figure(our.result().p99Millis()),
                    figure(their.result().p99Millis()),
                    figure(latencies.get(pair)),
                    figure(our.cpuMillis()),
                    figure(their.cpuMillis()),
                    figure(cpuTimes.get(pair)));
        }
        TextTable ratios = new TextTable(subject + " / " + peer, "min", "median", "max");
        row(ratios, "p99", Spread.of(latencies));
        row(ratios, "CPU", Spread.of(cpuTimes));
        return table + "\n" + ratios + (areWhole() ? "" : "Puts failed, or events did not reach every watcher once.\n");
    }

    private static void row(TextTable ratios, String what, Spread spread) {
        ratios.row(what, figure(spread.least()), figure(spread.median()), figure(spread.greatest()));
    }

    private static String figure(double value) {
        return ClusterCommand.figure("%.2f", value);
    }
}
