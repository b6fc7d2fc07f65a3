package io.lockstep.bench;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.Comparison.Measured;
import io.lockstep.bench.compare.ServerSystem;
import io.lockstep.bench.compare.Spread;
import io.lockstep.bench.load.Connections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.LoadSpec.KeySpec;
import io.lockstep.bench.load.Mix;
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
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class GrowthCommand extends ClusterCommand {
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
    private static final List<Mix> LOADS = List.of(Mix.GET, Mix.STALE_GET, Mix.PUT);

    @Option(
            names = "--keys",
            defaultValue = "5000000",
            paramLabel = "N",
            description = "Number of keys in the large cluster. Default: ${DEFAULT-VALUE}.")
    int keys;

    @Option(
            names = "--few",
            defaultValue = "10000",
            paramLabel = "N",
            description = "Number of keys in the small cluster. Default: ${DEFAULT-VALUE}.")
    int few;

    @Option(
            names = "--value-size",
            defaultValue = "256",
            paramLabel = "BYTES",
            description = "Size of each value. Default: ${DEFAULT-VALUE}.")
    int valueBytes;

    @Option(
            names = "--clients",
            defaultValue = "64",
            paramLabel = "N",
            description = "Number of calls in flight. Default: ${DEFAULT-VALUE}.")
    int clients;

    @Option(
            names = "--pairs",
            defaultValue = "5",
            paramLabel = "N",
            description = "Number of runs of each load on each cluster. Default: ${DEFAULT-VALUE}.")
    int pairs;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            paramLabel = "S",
            description = "Measured time of each run. Default: ${DEFAULT-VALUE}.")
    int seconds;

    @Option(
            names = "--first-warmup",
            defaultValue = "60",
            paramLabel = "S",
            description = "Time for which each cluster is warmed up under load before the first run."
                    + " Default: ${DEFAULT-VALUE}.")
    int warmupSeconds;

    @Override
    public Integer call() throws IOException, InterruptedException {
        within("--keys", keys, SMALL_RANGE_SHARE, KeySpec.MAX_COUNT);
        within("--pairs", pairs, 1, 100);
        within("--first-warmup", warmupSeconds, 0, LoadSpec.MAX_SECONDS);
        LoadSpec ofFew = load(Mix.PUT, few);
        LoadSpec ofMany = load(Mix.PUT, keys);
        ServerSystem system = servers.system(command);
        return measure(system, 0, many -> {
            fill(many, ofMany);
            try (LoopbackCluster small = LoopbackCluster.start(system, servers.folder())) {
                fill(small, ofFew);
                loads(small, many);
            }
            ranges(many);
            queue(many);
            startAgain(many);
            return true;
        });
    }

    private LoadSpec load(Mix mix, int count) {
        return checked(
                () -> new LoadSpec(mix, clients, 0, WARMUP_SECONDS, seconds, new KeySpec(count, false, valueBytes), 1));
    }

    /** Writes all keys, warms the cluster up, and waits until it is idle. */
    private void fill(LoopbackCluster cluster, LoadSpec load) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        LoadSpec.Target target = LoadSpec.Target.of(cluster.endpoints(), clients);
        try (Connections connections = new Connections(target)) {
            LoadGenerator generator = new LoadGenerator(connections);
            generator.preload(load);
            say("%,d keys written in %.0f s", load.keys().count(), (System.nanoTime() - begin) / 1e9);
            if (warmupSeconds > 0) {
                // Warm up with each kind of load for the same time. A mixed load would make too few gets for the JVM to
                // compile their code before the measurement.
                for (Mix mix : LOADS) {
                    generator.run(new LoadSpec(
                            mix, clients, 0, 0, Math.max(1, warmupSeconds / LOADS.size()), load.keys(), load.seed()));
                }
            }
        }
        begin = System.nanoTime();
        cluster.settle();
        say("at rest after %.0f s more", (System.nanoTime() - begin) / 1e9);
    }

    private void loads(LoopbackCluster small, LoopbackCluster large) throws IOException, InterruptedException {
        TextTable table = new TextTable(
                "median of " + pairs, figure(few) + " keys", figure(keys) + " keys", "ratio", "least", "most");
        List<Measured> allOfFew = new ArrayList<>();
        List<Measured> allOfMany = new ArrayList<>();
        for (Mix mix : LOADS) {
            List<Measured> ofFew = new ArrayList<>();
            List<Measured> ofMany = new ArrayList<>();
            for (int pair = 0; pair < pairs; pair++) {
                // The two runs are adjacent and their order alternates, so that changes in the machine's speed affect
                // both clusters alike.
                if (pair % 2 == 0) {
                    ofFew.add(Comparison.measure(small, load(mix, few)));
                }
                ofMany.add(Comparison.measure(large, load(mix, keys)));
                if (pair % 2 != 0) {
                    ofFew.add(Comparison.measure(small, load(mix, few)));
                }
            }
            row(
                    table,
                    mix.label() + " per second",
                    ofFew,
                    ofMany,
                    each -> each.load().perSecond());
            row(
                    table,
                    mix.label() + " p99, ms",
                    ofFew,
                    ofMany,
                    each -> each.load().latencyMicros().p99() / 1_000);
            row(table, mix.label() + ", µs of the members' CPU", ofFew, ofMany, this::cpuMicrosOfCall);
            allOfFew.addAll(ofFew);
            allOfMany.addAll(ofMany);
        }
        row(
                table,
                "memory of a member, MiB",
                allOfFew,
                allOfMany,
                each -> (double) each.serverResidentMiB() / small.endpoints().size());
        say(table);
    }

    /**
     * Returns the members' CPU time for one call. That time includes the warm-up, so the number of calls must include
     * the warm-up too.
     */
    private double cpuMicrosOfCall(Measured measured) {
        double calls = measured.load().perSecond() * (seconds + WARMUP_SECONDS);
        return 1e6 * measured.serverCpuSeconds() / calls;
    }

    private static void row(
            TextTable table, String what, List<Measured> few, List<Measured> many, ToDoubleFunction<Measured> value) {
        List<Double> ratios = new ArrayList<>();
        for (int pair = 0; pair < few.size(); pair++) {
            ratios.add(value.applyAsDouble(many.get(pair)) / value.applyAsDouble(few.get(pair)));
        }
        Spread spread = Spread.of(ratios);
        table.row(
                what,
                figure("%,.1f", median(few, value)),
                figure("%,.1f", median(many, value)),
                figure("%.2f", spread.median()),
                figure("%.2f", spread.least()),
                figure("%.2f", spread.greatest()));
    }

    private static double median(List<Measured> measured, ToDoubleFunction<Measured> value) {
        return Spread.of(measured.stream().map(value::applyAsDouble).toList()).median();
    }

    /**
     * Measures range reads. They are stale reads, because linearizable reads would add the same time to every range and
     * hide the differences.
     */
    private void ranges(LoopbackCluster cluster) {
        int small = keys / SMALL_RANGE_SHARE;
        int large = keys / LARGE_RANGE_SHARE;
        try (Connections connections = new Connections(LoadSpec.Target.of(cluster.endpoints(), 1))) {
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(connections.channel(0));
            TextTable table =
                    new TextTable("in a range of, median ms", figure(small) + " keys", figure(large) + " keys");
            table.row(
                    "first " + LISTED + ", and the count",
                    millis(kv, list(small, LISTED)),
                    millis(kv, list(large, LISTED)));
            table.row("count", millis(kv, count(small)), millis(kv, count(large)));
            say(table);
        }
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

    private static String millis(KVGrpc.KVBlockingStub kv, RangeRequest request) {
        List<Double> millis = new ArrayList<>();
        for (int call = 0; call < CALLS; call++) {
            millis.add(millisOf(() -> kv.range(request)));
        }
        return median(millis);
    }

    private static double millisOf(Runnable call) {
        long begin = System.nanoTime();
        call.run();
        return (System.nanoTime() - begin) / 1e6;
    }

    private static String median(List<Double> millis) {
        return figure("%,.2f", Spread.of(millis).median());
    }

    /**
     * Simulates the consumer of a queue: it deletes keys at the head, reads the first remaining key, and sometimes puts
     * a key back. The deleted keys must not slow down that read. Gets of a single key are measured alongside as the
     * baseline.
     */
    private void queue(LoopbackCluster cluster) {
        int part = Math.min(keys / TAKEN_SHARE, MOST_TAKEN) / LISTED / QUEUE_PARTS;
        int roundsPerLook = Math.max(1, part / QUEUE_LOOKS);
        TextTable table = new TextTable("from a queue just served, median ms", "its first key", "a get");
        try (Connections connections = new Connections(LoadSpec.Target.of(cluster.endpoints(), 1))) {
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(connections.channel(0));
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
                    firsts.add(millisOf(() -> kv.range(first)));
                } else if (round % roundsPerLook == 0) {
                    gets.add(millisOf(() -> kv.range(last)));
                }
                kv.put(PutRequest.newBuilder().setKey(KeySpec.key(end - 1)).build());
                if (round % part == 0) {
                    table.row("up to " + figure(end) + " taken", median(firsts), median(gets));
                    firsts.clear();
                    gets.clear();
                }
            }
        }
        say(table);
    }

    /** Kills and restarts all members several times. Puts precede each kill, so that the start has a log to replay. */
    private void startAgain(LoopbackCluster cluster) throws IOException, InterruptedException {
        List<Double> starts = new ArrayList<>();
        for (int start = 0; start < STARTS; start++) {
            Comparison.measure(cluster, load(Mix.PUT, keys));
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
        Spread spread = Spread.of(starts);
        say(
                "killed (SIGKILL) and started again, %d times: all members answer linearizable reads after %.1f s"
                        + " (%.1f to %.1f)",
                STARTS, spread.median(), spread.least(), spread.greatest());
    }
}
