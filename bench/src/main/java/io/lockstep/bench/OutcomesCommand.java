package io.lockstep.bench;

import io.lockstep.bench.failover.OrderedAdder;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Kills and freezes the member that the Java client uses, and checks that no write notices it. */
@Command(
        name = "outcomes",
        description = {
            "Kill and freeze the member that the Java client writes to.",
            "",
            "Exits with 1 unless every write succeeds, exactly once and in its order."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class OutcomesCommand extends ClusterCommand {
    @Option(
            names = "--rounds",
            defaultValue = "20",
            paramLabel = "N",
            description = "Number of kills (SIGKILL), and of freezes (SIGSTOP). Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Override
    public Integer call() throws IOException, InterruptedException {
        within("--rounds", rounds, 1, 1_000);
        return measure(cluster -> {
            cluster.settle();
            try (OrderedAdder adder = new OrderedAdder(cluster.endpoints())) {
                for (int fault = 0; fault < 2 * rounds; fault++) {
                    hit(cluster, adder, fault % 2 == 0);
                }
                OrderedAdder.Counts counts = adder.stop();
                say(new TextTable("once and in order", "of those retried", "wrong", "failed", "unknown", "stored sum")
                        .row(
                                figure(counts.right()),
                                figure(counts.retried()),
                                figure(counts.wrong()),
                                figure(counts.failed()),
                                figure(counts.unknown()),
                                figure(counts.stored())));
                return counts.areExact();
            }
        });
    }

    private void hit(LoopbackCluster cluster, OrderedAdder adder, boolean kills)
            throws IOException, InterruptedException {
        int leader = cluster.leader();
        int member = cluster.endpoints().indexOf(adder.awaitProgress());
        long beginNanos = System.nanoTime();
        if (kills) {
            cluster.kill(member);
        } else {
            cluster.signal(member, "STOP");
        }
        adder.awaitProgress();
        say(
                "n%d (%s) was %s; writes continued after %,.0f ms",
                member + 1,
                member == leader ? "leader" : "follower",
                kills ? "killed" : "frozen",
                (System.nanoTime() - beginNanos) / 1e6);
        if (kills) {
            cluster.restart(member);
        } else {
            cluster.signal(member, "CONT");
        }
        cluster.awaitReady();
    }
}
