package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.Comparison.Measured;
import io.lockstep.bench.compare.MinMedianMax;
import io.lockstep.bench.compare.RoundResults;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.LoadSpec.KeySpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares a cluster that has many keys with one that has few. */
@Command(
        name = "growth",
        description = {
            "Compare a cluster that has many keys with one that has few.",
            "",
            "Both clusters take turns under puts and gets. On the large one, the command also measures"
                    + " lists and counts of ranges, reading the head of a queue while it is consumed, and the"
                    + " restart of all members after SIGKILL."
        })
final class KeyCountScalingCommand extends ClusterBenchCommand {
    private static final int LISTED = 100;
    /** The small range holds 1/5,000 of the keys. The large range, and the consumed part of the queue, hold 1/5. */
    private static final int SMALL_RANGE_SHARE = 5_000;

    private static final int LARGE_RANGE_SHARE = 5;
    private static final int TAKEN_SHARE = 5;
    /** The queue is consumed in this many parts, and each part gets a row in the table. */
    private static final int QUEUE_PARTS = 4;

    private static final int MOST_TAKEN = 200_000;
    /** The approximate number of reads in each part. A server that counts by scanning may need a second for each. */
    private static final int QUEUE_LOOKS = 50;

    private static final int STARTS = 5;

    private static final int CALLS = 200;
    /** The unmeasured time before each load. */
    private static final int WARMUP_SECONDS = 1;

    /** Puts come last, because RocksDB continues to merge files after them. */
    private static final List<WorkloadMix> LOADS = List.of(WorkloadMix.GET, WorkloadMix.STALE_GET, WorkloadMix.PUT);

    @Option(names = "--keys", paramLabel = "N", description = "Number of keys in the large cluster.")
    int keys = 5_000_000;

    @Option(names = "--few", paramLabel = "N", description = "Number of keys in the small cluster.")
    int few = 10_000;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "Size of each value.")
    int valueBytes = 256;

    @Option(names = "--clients", paramLabel = "N", description = "Number of calls in flight.")
    int clients = 64;

    @Option(names = "--pairs", paramLabel = "N", description = "Number of runs of each load on each cluster.")
    int pairs = 5;

    @Option(names = "--seconds", paramLabel = "S", description = "Measured time of each run.")
    int seconds = 10;

    @Option(
            names = "--first-warmup",
            paramLabel = "S",
            description = "Time for which each cluster is warmed up under load before the first run.")
    int warmupSeconds = 60;

    @Override
    boolean measure() throws IOException, InterruptedException {
        within("--keys", keys, SMALL_RANGE_SHARE, KeySpec.MAX_COUNT);
        within("--pairs", pairs, 1, 100);
        within("--first-warmup", warmupSeconds, 0, LoadSpec.MAX_SECONDS);
        LoadSpec ofFew = load(WorkloadMix.PUT, few);
        LoadSpec ofMany = load(WorkloadMix.PUT, keys);
        LoopbackCluster many = start(system());
        fill(many, ofMany);
        try (LoopbackCluster small = LoopbackCluster.start(system(), servers.folder())) {
            fill(small, ofFew);
            loads(small, many);
        }
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(connect(many, 1).channel(0));
        ranges(kv);
        queue(kv);
        startAgain(many);
        return true;
    }

    private LoadSpec load(WorkloadMix mix, int count) {
        return checked(
                () -> new LoadSpec(mix, clients, 0, WARMUP_SECONDS, seconds, new KeySpec(count, false, valueBytes), 1));
    }

    /** Writes all keys, warms the cluster up, and waits until it is idle. */
    private void fill(LoopbackCluster cluster, LoadSpec load) throws IOException, InterruptedException {
        LoadGenerator generator = new LoadGenerator(connect(cluster, clients));
        printLine("%,d keys written in %.0f s", load.keys().count(), secondsOf(() -> generator.preload(load)));
        if (warmupSeconds > 0) {
            // Warm up with each kind of load for the same time. A mixed load would make too few gets for the JVM to
            // compile their code before the measurement.
            for (WorkloadMix mix : LOADS) {
                generator.run(load(mix, load.keys().count()).lasting(Math.max(1, warmupSeconds / LOADS.size())));
            }
        }
        printLine("idle after another %.0f s", secondsOf(cluster::settle));
    }

    private void loads(LoopbackCluster small, LoopbackCluster large) throws IOException, InterruptedException {
        TextTable table = new TextTable(
                "median of " + pairs, figure("%,d keys", few), figure("%,d keys", keys), "ratio", "least", "most");
        List<Measured> allOfFew = new ArrayList<>();
        List<Measured> allOfMany = new ArrayList<>();
        for (WorkloadMix mix : LOADS) {
            List<RoundResults<Measured>> both = RoundResults.inTurn(
                    pairs,
                    List.of(small, large),
                    (cluster, pair) -> Comparison.measure(cluster, load(mix, cluster == small ? few : keys)));
            row(table, mix + " per second", both, each -> each.load().perSecond());
            row(table, mix + " p99, ms", both, each -> each.load().p99Millis());
            row(table, mix + ", µs of the members' CPU", both, Measured::serverCpuMicrosPerCall);
            allOfFew.addAll(both.get(0).results());
            allOfMany.addAll(both.get(1).results());
        }
        List<RoundResults<Measured>> all = List.of(new RoundResults<>(allOfFew), new RoundResults<>(allOfMany));
        double members = small.endpoints().size();
        row(table, "memory of a member, MiB", all, each -> each.serverResidentMiB() / members);
        printLine(table);
    }

    /** @param both the runs on the small cluster, and those on the large one */
    private static void row(
            TextTable table, String what, List<RoundResults<Measured>> both, ToDoubleFunction<Measured> value) {
        MinMedianMax spread = both.get(1).ratioTo(both.get(0), value);
        table.row(
                what,
                figure("%,.1f", both.get(0).median(value)),
                figure("%,.1f", both.get(1).median(value)),
                figure("%.2f", spread.median()),
                figure("%.2f", spread.least()),
                figure("%.2f", spread.greatest()));
    }

    /**
     * Measures range reads. They are stale reads, because linearizable reads would add the same time to every range and
     * hide the differences.
     */
    private void ranges(KVGrpc.KVBlockingStub kv) throws IOException, InterruptedException {
        int small = keys / SMALL_RANGE_SHARE;
        int large = keys / LARGE_RANGE_SHARE;
        TextTable table =
                new TextTable("in a range of, median ms", figure("%,d keys", small), figure("%,d keys", large));
        table.row(
                "first " + LISTED + ", and the count",
                millis(kv, list(small, LISTED)),
                millis(kv, list(large, LISTED)));
        table.row("count", millis(kv, count(small)), millis(kv, count(large)));
        printLine(table);
    }

    /** Returns a request that lists the range of the first {@code count} keys. */
    private static RangeRequest list(int count, int limit) {
        return range(count).setLimit(limit).build();
    }

    private static RangeRequest count(int count) {
        return range(count).setCountOnly(true).build();
    }

    private static RangeRequest.Builder range(int count) {
        return RangeRequest.newBuilder()
                .setKey(KeySpec.key(0))
                .setRangeEnd(KeySpec.key(count))
                .setSerializable(true);
    }

    private static String millis(KVGrpc.KVBlockingStub kv, RangeRequest request)
            throws IOException, InterruptedException {
        return median(RoundResults.of(CALLS, request, (same, call) -> millisOf(kv, same))
                .results());
    }

    private static double millisOf(KVGrpc.KVBlockingStub kv, RangeRequest request)
            throws IOException, InterruptedException {
        return 1_000 * secondsOf(() -> kv.range(request));
    }

    private static String median(List<Double> millis) {
        return figure("%,.2f", MinMedianMax.of(millis).median());
    }

    /**
     * Simulates the consumer of a queue: it deletes keys at the head, reads the first remaining key, and sometimes puts
     * a key back. The deleted keys must not slow down that read. Gets of a single key are measured alongside as the
     * baseline.
     */
    private void queue(KVGrpc.KVBlockingStub kv) throws IOException, InterruptedException {
        int part = Math.min(keys / TAKEN_SHARE, MOST_TAKEN) / LISTED / QUEUE_PARTS;
        int roundsPerLook = Math.max(1, part / QUEUE_LOOKS);
        TextTable table = new TextTable("reading a queue while it is consumed, median ms", "its first key", "a get");
        RangeRequest first = list(keys, 1);
        RangeRequest last = RangeRequest.newBuilder()
                .setKey(KeySpec.key(keys - 1))
                .setSerializable(true)
                .build();
        List<Double> firsts = new ArrayList<>();
        List<Double> gets = new ArrayList<>();
        for (int round = 1; round <= QUEUE_PARTS * part; round++) {
            int end = round * LISTED;
            kv.deleteRange(DeleteRangeRequest.newBuilder()
                    .setKey(KeySpec.key(0))
                    .setRangeEnd(KeySpec.key(end))
                    .build());
            if (round % (2 * roundsPerLook) == 0) {
                firsts.add(millisOf(kv, first));
            } else if (round % roundsPerLook == 0) {
                gets.add(millisOf(kv, last));
            }
            kv.put(PutRequest.newBuilder().setKey(KeySpec.key(end - 1)).build());
            if (round % part == 0) {
                table.row(figure("up to %,d consumed", end), median(firsts), median(gets));
                firsts.clear();
                gets.clear();
            }
        }
        printLine(table);
    }

    /** Kills and restarts all members several times. Puts precede each kill, so that the start has a log to replay. */
    private void startAgain(LoopbackCluster cluster) throws IOException, InterruptedException {
        List<Double> starts = new ArrayList<>();
        for (int start = 0; start < STARTS; start++) {
            Comparison.measure(cluster, load(WorkloadMix.PUT, keys));
            int members = cluster.endpoints().size();
            for (int member = 0; member < members; member++) {
                cluster.kill(member);
            }
            long begin = System.nanoTime();
            for (int member = 0; member < members; member++) {
                cluster.restart(member);
            }
            cluster.awaitReady();
            starts.add((System.nanoTime() - begin) / 1e9);
        }
        MinMedianMax spread = MinMedianMax.of(starts);
        printLine(
                "killed (SIGKILL) and started again, %d times: all members answer linearizable reads after %.1f s"
                        + " (%.1f to %.1f)",
                STARTS, spread.median(), spread.least(), spread.greatest());
    }
}
