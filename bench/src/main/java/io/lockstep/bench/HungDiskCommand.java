package io.lockstep.bench;

import io.lockstep.bench.compare.ServerSystem;
import io.lockstep.bench.compare.Spread;
import io.lockstep.bench.failover.AbandonedLease;
import io.lockstep.bench.failover.SteadyWriter;
import io.lockstep.bench.load.Connections;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.harness.cluster.FreezableDisks;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Freezes the leader's file system repeatedly, and measures the delay of writes and of a lease's expiry. */
@Command(
        name = "hung-disk",
        description = {
            "Freeze the leader's disk, and measure when writes continue and when a 5 s lease expires.",
            "",
            "Needs root. Exits with 1 if an acknowledged write is lost, or the cluster does not recover"
                    + " within a minute."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class HungDiskCommand extends ClusterCommand {
    private static final long TIMEOUT_SECONDS = 60;
    private static final long TTL_SECONDS = 5;
    /** The pause between rounds, in which the member that was frozen recovers. */
    private static final long QUIET_MILLIS = 5_000;

    @Option(
            names = "--rounds",
            defaultValue = "5",
            paramLabel = "N",
            description = "Number of times that the leader's disk is frozen. Default: ${DEFAULT-VALUE}.")
    int rounds;

    private final List<Double> untilWrite = new ArrayList<>();
    private final List<Double> untilLeaseEnd = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        within("--rounds", rounds, 1, 1_000);
        ServerSystem system = servers.system(command);
        try (FreezableDisks disks = FreezableDisks.create(system.members())) {
            return measure(
                    system,
                    () -> LoopbackCluster.startIn(disks.dataFolders(), system, servers.folder()),
                    cluster -> hang(cluster, disks));
        } catch (IOException e) {
            return failed(String.valueOf(e.getMessage()));
        }
    }

    private boolean hang(LoopbackCluster cluster, FreezableDisks disks) throws IOException, InterruptedException {
        int members = cluster.endpoints().size();
        try (Connections connections = new Connections(new LoadSpec.Target(cluster.endpoints(), members));
                SteadyWriter writer = new SteadyWriter(connections, members)) {
            for (int round = 1; round <= rounds; round++) {
                TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
                int leader = cluster.leader();
                AbandonedLease lease = new AbandonedLease(connections.channel((leader + 1) % members), TTL_SECONDS);
                disks.freeze(leader);
                try {
                    awaitService(writer, lease);
                } finally {
                    disks.thaw(leader);
                }
                say(
                        "%2d: the disk of n%d hung; written again after %,.0f ms, the lease ended after %,.0f ms",
                        round, leader + 1, untilWrite.get(round - 1), untilLeaseEnd.get(round - 1));
                cluster.awaitReady();
            }
            return verdict(writer.stop());
        }
    }

    /**
     * Measures how long writes and the lease's expiry are delayed. Writes count as resumed when their longest pause
     * ends, because the followers may still commit the first puts after the freeze.
     */
    private void awaitService(SteadyWriter writer, AbandonedLease lease) throws InterruptedException {
        long frozenNanos = System.nanoTime();
        writer.forgetPauses();
        lease.awaitEnd(TIMEOUT_SECONDS);
        untilLeaseEnd.add((System.nanoTime() - frozenNanos) / 1e6);
        writer.awaitWriteSince(System.nanoTime(), TIMEOUT_SECONDS);
        untilWrite.add((writer.endOfLongestPause() - frozenNanos) / 1e6);
    }

    private boolean verdict(SteadyWriter.Outcome written) {
        TextTable table = new TextTable("from the freeze until", "least ms", "median ms", "longest ms");
        row(table, "writes continue", Spread.of(untilWrite));
        row(table, "the lease ends", Spread.of(untilLeaseEnd));
        say(table);
        say("puts: %,d acknowledged, %,d unknown, %,d lost", written.acknowledged(), written.unknown(), written.lost());
        return written.lost() == 0;
    }

    private static void row(TextTable table, String what, Spread millis) {
        table.row(
                what,
                figure("%,.0f", millis.least()),
                figure("%,.0f", millis.median()),
                figure("%,.0f", millis.greatest()));
    }
}
