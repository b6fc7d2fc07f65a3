package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.MinMedianMax;
import io.lockstep.bench.compare.RoundResults;
import io.lockstep.bench.failover.Fault;
import io.lockstep.bench.failover.SteadyWriter;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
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
        })
final class FailoverCommand extends ClusterBenchCommand {
    private static final long TIMEOUT_SECONDS = 60;
    private static final long QUIET_MILLIS = 2_000;

    @Option(names = "--rounds", paramLabel = "N", description = "Number of times that the leader is killed.")
    int rounds = 20;

    @Option(names = "--wanted", paramLabel = "MILLIS", description = "Highest acceptable median time without writes.")
    int wantedMillis = 2_000;

    @Override
    boolean measure() throws IOException, InterruptedException {
        within("--rounds", rounds, 1, 1_000);
        LoopbackCluster cluster = start(system());
        SteadyWriter writer =
                own(new SteadyWriter(connect(cluster, 1), cluster.endpoints().size()));
        RoundResults<Double> gaps = RoundResults.of(rounds, Fault.kill(cluster), (kill, round) -> {
            TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
            int leader = cluster.leader();
            return kill.hit(leader, since -> {
                double millis = writer.awaitWriteSince(since, TIMEOUT_SECONDS) / 1e6;
                printLine("%2d: killed the leader n%d; writes resumed after %,.0f ms", round, leader + 1, millis);
                return millis;
            });
        });
        return verdict(MinMedianMax.of(gaps.results()), writer.stop());
    }

    private boolean verdict(MinMedianMax gaps, SteadyWriter.Outcome written) {
        printLine(new TextTable("killed", "least ms", "median ms", "longest ms", "acknowledged", "unknown", "lost")
                .row(
                        (long) rounds,
                        figure("%,.0f", gaps.least()),
                        figure("%,.0f", gaps.median()),
                        figure("%,.0f", gaps.greatest()),
                        written.acknowledged(),
                        written.unknown(),
                        written.lost()));
        return written.lost() == 0 && gaps.median() <= wantedMillis;
    }
}
