package io.lockstep.bench.slow;

import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Measures how a follower gets the writes that it has missed, over a far or a thin link. */
final class CatchUp {
    static final String REQUIREMENT = "it catches up";

    private static final long THIN_BITS_PER_SECOND = 10_000_000;
    private static final int THIN_ROUND_TRIP_MILLIS = 20;
    /** A follower has caught up if it lacks at most one second of the puts that continue. */
    private static final int MAX_LAG_REVISIONS = Loads.FEW_LARGE_PUTS.ratePerSecond();
    /** A transfer has begun once the member was sent more than heartbeats. */
    private static final long BEGUN_BYTES = 64 << 10;

    private static final int SNAPSHOTTING_SECONDS = 3;

    private CatchUp() {}

    /** The time counts from the first bytes until the member serves the data, so it leaves out the process's start. */
    static Outcome byFarSnapshot(SlowCluster cluster, int backlogMiB) throws IOException, InterruptedException {
        int far = cluster.follower();
        cluster.kill(List.of(far));
        int leader = cluster.leader();
        writeBacklog(cluster, leader, backlogMiB);
        long revision = cluster.awaitRevision(leader);
        // More entries make the leader take a snapshot of the whole backlog, and truncate its log.
        cluster.run(List.of(leader), Loads.LIGHT_PUTS.lasting(SNAPSHOTTING_SECONDS));
        cluster.delayLinks(far, Situation.FAR_ROUND_TRIP_MILLIS);
        long before = cluster.bytesSentTo(far);
        cluster.restart(List.of(far));
        if (!Wait.until(
                SlowCluster.START_TIMEOUT,
                SlowCluster.POLL_MILLIS,
                () -> cluster.bytesSentTo(far) - before > BEGUN_BYTES)) {
            return Outcome.of(false, "no transfer began within %d s", SlowCluster.START_TIMEOUT.toSeconds());
        }
        long beginNanos = System.nanoTime();
        boolean arrived = await(backlogMiB, () -> cluster.revision(far).orElse(0L) >= revision);
        double seconds = (System.nanoTime() - beginNanos) / 1e9;
        if (arrived) {
            cluster.requireInstalledSnapshot(far);
        }
        return judgeSnapshot(arrived, seconds, backlogMiB);
    }

    static Outcome overThinLink(SlowCluster cluster, int backlogMiB) throws IOException, InterruptedException {
        int leader = cluster.leader();
        int thin = SlowCluster.others(leader).get(0);
        cluster.isolate(thin);
        writeBacklog(cluster, leader, backlogMiB);
        cluster.limitLinks(thin, THIN_ROUND_TRIP_MILLIS, THIN_BITS_PER_SECOND);
        long before = cluster.bytesSentTo(thin);
        long backlogRevision = cluster.awaitRevision(leader);
        cluster.endPartition();
        boolean[] caughtUp = new boolean[1];
        LoadResult puts = cluster.runDuring(
                List.of(leader),
                Loads.FEW_LARGE_PUTS,
                () -> caughtUp[0] = await(backlogMiB, () -> {
                    long wanted = Math.max(
                            backlogRevision, cluster.revision(leader).orElse(Long.MAX_VALUE) - MAX_LAG_REVISIONS);
                    return cluster.revision(thin).orElse(0L) >= wanted;
                }));
        double writtenMiB = backlogMiB + puts.operations() * Loads.LARGE_BYTES / Loads.MIB;
        return judgeThinLink(caughtUp[0], puts.seconds(), (cluster.bytesSentTo(thin) - before) / Loads.MIB, writtenMiB);
    }

    private static void writeBacklog(SlowCluster cluster, int leader, int mebibytes) throws InterruptedException {
        try (GrpcConnections connections = cluster.connect(List.of(leader), 1)) {
            new LoadGenerator(connections).preload(Loads.backlog(mebibytes));
        }
    }

    /** Waits about twice as long as the thin link needs, plus the time to reconnect. */
    private static boolean await(int backlogMiB, BooleanSupplier caughtUp) {
        return Wait.until(Duration.ofSeconds(15 + 2L * backlogMiB), SlowCluster.POLL_MILLIS, caughtUp);
    }

    static Outcome judgeSnapshot(boolean arrived, double seconds, int mebibytes) {
        double rate = mebibytes / seconds;
        return arrived
                ? Outcome.of(true, "%.1f MiB/s: %d MiB in %.1f s", rate, mebibytes, seconds)
                        .withValue(rate)
                : Outcome.of(false, "still behind after %.0f s", seconds).withValue(0);
    }

    static Outcome judgeThinLink(boolean caughtUp, double seconds, double sentMiB, double writtenMiB) {
        double ratio = sentMiB / writtenMiB;
        return Outcome.of(
                        caughtUp,
                        "%s after %.0f s; sent %.2f times the %.0f MiB written",
                        caughtUp ? "caught up" : "still behind",
                        seconds,
                        ratio,
                        writtenMiB)
                .withValue(caughtUp ? ratio : Double.POSITIVE_INFINITY);
    }
}
