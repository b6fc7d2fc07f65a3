package io.lockstep.bench;

import io.lockstep.bench.compare.RoundResults;
import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.failover.AbandonedLease;
import io.lockstep.bench.failover.Fault;
import io.lockstep.bench.failover.SteadyWriter;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.harness.cluster.FreezableDisks;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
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
        })
final class HungDiskCommand extends ClusterBenchCommand {
    private static final long TIMEOUT_SECONDS = 60;
    private static final long TTL_SECONDS = 5;
    /** The pause between rounds, in which the member that was frozen recovers. */
    private static final long QUIET_MILLIS = 5_000;

    @Option(names = "--rounds", paramLabel = "N", description = "Number of times that the leader's disk is frozen.")
    int rounds = 5;

    private record Delays(double writeMillis, double leaseMillis) {}

    @Override
    boolean measure() throws IOException, InterruptedException {
        within("--rounds", rounds, 1, 1_000);
        SystemUnderTest system = system();
        FreezableDisks disks = own(FreezableDisks.create(system.members()));
        LoopbackCluster cluster = own(LoopbackCluster.startIn(disks.dataFolders(), system, servers.folder()));
        GrpcConnections connections = connect(cluster, 1);
        SteadyWriter writer =
                own(new SteadyWriter(connections, cluster.endpoints().size()));
        RoundResults<Delays> all =
                RoundResults.of(rounds, new Fault(cluster, disks::freeze, disks::thaw), (hang, round) -> {
                    TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
                    int leader = cluster.leader();
                    AbandonedLease lease = new AbandonedLease(connections.channel(leader + 1), TTL_SECONDS);
                    return hang.hit(leader, since -> {
                        Delays delays = awaitService(writer, lease);
                        printLine(
                                "%2d: the disk of n%d hung; writes resumed after %,.0f ms, the lease expired after %,.0f ms",
                                round, leader + 1, delays.writeMillis(), delays.leaseMillis());
                        return delays;
                    });
                });
        return verdict(all, writer.stop());
    }

    /**
     * Measures how long writes and the lease's expiry are delayed. Writes count as resumed when their longest pause
     * ends, because the followers may still commit the first puts after the freeze.
     */
    private static Delays awaitService(SteadyWriter writer, AbandonedLease lease) throws InterruptedException {
        long frozenNanos = System.nanoTime();
        writer.forgetPauses();
        lease.awaitEnd(TIMEOUT_SECONDS);
        double leaseMillis = (System.nanoTime() - frozenNanos) / 1e6;
        writer.awaitWriteSince(System.nanoTime(), TIMEOUT_SECONDS);
        return new Delays((writer.endOfLongestPause() - frozenNanos) / 1e6, leaseMillis);
    }

    private boolean verdict(RoundResults<Delays> all, SteadyWriter.Outcome written) {
        TextTable table = new TextTable("from the freeze until", "least ms", "median ms", "longest ms");
        all.spread(Delays::writeMillis).addTo(table, "writes continue", "%,.0f");
        all.spread(Delays::leaseMillis).addTo(table, "the lease ends", "%,.0f");
        printLine(table);
        printLine(
                "puts: %,d acknowledged, %,d unknown, %,d lost",
                written.acknowledged(), written.unknown(), written.lost());
        return written.lost() == 0;
    }
}
