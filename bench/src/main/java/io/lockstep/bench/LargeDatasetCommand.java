package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.api.StatusResponse;
import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.harness.cluster.LoopbackCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Fills one cluster to several sizes, and measures loads and an operator's tasks at each. */
@Command(
        name = "large",
        description = {
            "Fill a cluster with far more data than its heap holds, and measure it on the way.",
            "",
            "At each size: gets, lists, puts, a restart, a backup, a compaction and a new member. The defaults need 60 GB of disk.",
            "Exits with 1 if a measured call fails."
        })
final class LargeDatasetCommand extends ClusterBenchCommand {
    private static final int CLIENTS = 64;
    private static final int VALUE_BYTES = 4096;
    private static final Duration TIMEOUT = Duration.ofMinutes(30);
    /** A quota that the data can't reach. */
    private static final String QUOTA = "--quota-backend-bytes=" + (100L << 30);

    @Option(
            names = "--keys",
            split = ",",
            defaultValue = "250000,2500000",
            paramLabel = "N",
            description = "Numbers of keys of 4 KiB at which to measure.")
    List<Integer> sizes = List.of();

    @Option(names = "--seconds", paramLabel = "S", description = "Measured time of each load, after as long a warm-up.")
    int seconds = 15;

    @Option(
            names = "--compressible",
            description = "Write values that compress to about a third, much like the objects of Kubernetes.")
    boolean compressible;

    @Override
    boolean measure() throws IOException, InterruptedException {
        List<LoadSpec> fills =
                sizes.stream().sorted().map(keys -> load(WorkloadMix.PUT, keys)).toList();
        LoopbackCluster cluster = start(new SystemUnderTest.Wrapped(List.of(), system(), List.of(QUOTA)));
        int filled = 0;
        long failed = 0;
        for (LoadSpec fill : fills) {
            fill(cluster, fill, filled);
            filled = fill.keys().count();
            failed += loads(cluster, filled);
            tasks(cluster);
        }
        return failed == 0;
    }

    private LoadSpec load(WorkloadMix mix, int keys) {
        return checked(() -> new LoadSpec(
                mix,
                CLIENTS,
                0,
                seconds,
                seconds,
                new LoadSpec.KeySpec(keys, false, VALUE_BYTES).withCompressibleValues(compressible),
                keys));
    }

    private void fill(LoopbackCluster cluster, LoadSpec load, int from) throws IOException, InterruptedException {
        printLine("%,d keys", load.keys().count());
        LoadGenerator generator = new LoadGenerator(connect(cluster, CLIENTS));
        String what = figure("writing %,d new keys in order", load.keys().count() - from);
        time(cluster, what, () -> generator.preload(load, from));
        printLine("  transactions that were refused or timed out: %,d", generator.repeatedTransactions());
    }

    /** Returns how many calls failed. */
    private long loads(LoopbackCluster cluster, int keys) throws IOException, InterruptedException {
        long failed = 0;
        for (WorkloadMix mix : List.of(WorkloadMix.GET, WorkloadMix.LIST_500, WorkloadMix.PUT)) {
            Comparison.Measured measured = Comparison.measure(cluster, load(mix, keys));
            LoadResult result = measured.load();
            failed += result.failed();
            printLine(
                    "  %s: %,.0f a second, p99 %,.0f ms, %,d failed; memory of a member %,d MiB",
                    mix,
                    result.perSecond(),
                    result.p99Millis(),
                    result.failed(),
                    measured.serverResidentMiB() / cluster.endpoints().size());
        }
        return failed;
    }

    private void tasks(LoopbackCluster cluster) throws IOException, InterruptedException {
        int leader = cluster.leader();
        int follower = (leader + 1) % cluster.endpoints().size();
        try (KvClient client = KvClient.builder()
                .endpoints(cluster.endpoints().get(leader))
                .timeout(TIMEOUT)
                .build()) {
            Endpoint member = client.endpoints().get(0);
            StatusResponse status = client.maintenance().status(member).join();
            printLine("  the state takes %,d MiB", status.getDbSize() >> 20);
            time(cluster, "restart after SIGKILL", () -> {
                cluster.kill(follower);
                cluster.restart(follower);
                cluster.awaitReady(TIMEOUT);
            });
            time(
                    cluster,
                    "backup",
                    () -> client.maintenance().snapshot(member, OutputStream.nullOutputStream(), left -> {}));
            time(
                    cluster,
                    "compaction",
                    () -> client.maintenance()
                            .compact(status.getHeader().getRevision(), true)
                            .join());
            cluster.replace(follower, client);
            time(cluster, "new member", () -> cluster.awaitReady(TIMEOUT));
        }
    }

    private void time(LoopbackCluster cluster, String what, LoadGenerator.Work task)
            throws IOException, InterruptedException {
        double taken = secondsOf(task);
        printLine(
                "  %s: %,.1f s; memory of a member %,d MiB",
                what, taken, cluster.usage().residentMiB() / cluster.endpoints().size());
        cluster.settle();
    }
}
