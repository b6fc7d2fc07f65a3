package io.lockstep.bench;

import io.lockstep.bench.compare.Spread;
import io.lockstep.bench.failover.SteadyWriter;
import io.lockstep.bench.load.Connections;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Kills the leader repeatedly, and measures how long writes fail. */
@Command(
        name = "failover",
        description = {
            "Kill the leader repeatedly (SIGKILL), and measure how long writes fail.",
            "",
            "Exits with 1 if an acknowledged write is lost, or the median time is above --wanted."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class FailoverCommand extends ClusterCommand {
    private static final long TIMEOUT_SECONDS = 60;
    private static final long QUIET_MILLIS = 2_000;

    @Option(
            names = "--rounds",
            defaultValue = "20",
            paramLabel = "N",
            description = "Number of times that the leader is killed. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(
            names = "--wanted",
            defaultValue = "2000",
            paramLabel = "MILLIS",
            description = "Highest acceptable median time without writes. Default: ${DEFAULT-VALUE}.")
    int wantedMillis;

    @Override
    public Integer call() throws IOException, InterruptedException {
        within("--rounds", rounds, 1, 1_000);
        return measure(this::failOver);
    }

    private boolean failOver(LoopbackCluster cluster) throws IOException, InterruptedException {
        int members = cluster.endpoints().size();
        try (Connections connections = new Connections(new LoadSpec.Target(cluster.endpoints(), members));
                SteadyWriter writer = new SteadyWriter(connections, members)) {
            List<Double> gaps = new ArrayList<>();
            for (int round = 1; round <= rounds; round++) {
                TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
                int leader = cluster.leader();
                long killedNanos = System.nanoTime();
                cluster.kill(leader);
                double millis = writer.awaitWriteSince(killedNanos, TIMEOUT_SECONDS) / 1e6;
                gaps.add(millis);
                say("%2d: n%d led and was killed; written again after %,.0f ms", round, leader + 1, millis);
                cluster.restart(leader);
                cluster.awaitReady();
            }
            return verdict(Spread.of(gaps), writer.stop());
        }
    }

    private boolean verdict(Spread gaps, SteadyWriter.Outcome written) {
        say(new TextTable("killed", "least ms", "median ms", "longest ms", "acknowledged", "unknown", "lost")
                .row(
                        figure(rounds),
                        figure("%,.0f", gaps.least()),
                        figure("%,.0f", gaps.median()),
                        figure("%,.0f", gaps.greatest()),
                        figure(written.acknowledged()),
                        figure(written.unknown()),
                        figure(written.lost())));
        return written.lost() == 0 && gaps.median() <= wantedMillis;
    }
}
