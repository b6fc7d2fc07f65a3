package io.lockstep.bench;

import io.lockstep.bench.lease.LeaseExpiryWatcher;
import io.lockstep.bench.lease.LeaseLoad;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Keeps many leases alive and then lets all of them expire, while puts run. */
@Command(
        name = "leases",
        description = {
            "Keep many leases alive, then let them all expire, and measure the effect on puts.",
            "",
            "Exits with 1 if a put or a renewal fails, or a lease expires early. The TTL counts from the"
                    + " time when the last acknowledged renewal was sent."
        })
final class LeasesCommand extends ClusterBenchCommand {
    /** The highest rate at which etcd and Lockstep revoke expired leases. It determines how long the expiry takes. */
    private static final int ENDS_PER_SECOND = 1_000;

    private static final long TIMEOUT_SECONDS = 120;

    @Option(names = "--leases", paramLabel = "N", description = "Number of leases, each with one key.")
    int leases = 100_000;

    @Option(names = "--ttl", paramLabel = "S", description = "TTL of each lease.")
    int ttlSeconds = 30;

    @Option(names = "--seconds", paramLabel = "S", description = "Time for which the leases are kept alive.")
    int seconds = 60;

    @Option(names = "--clients", paramLabel = "N", description = "Number of puts in flight.")
    int clients = 16;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Start this many puts a second, without waiting for responses. With 0, --clients sets the"
                    + " load.")
    int rate = 0;

    @Option(names = "--warmup", paramLabel = "S", description = "Time of unmeasured puts at the start.")
    int warmupSeconds = 15;

    @Mixin
    LoadOptions options = new LoadOptions();

    @Override
    boolean measure() throws IOException, InterruptedException {
        within("--leases", leases, 1, 1_000_000);
        within("--ttl", ttlSeconds, 2, 3_600);
        LoopbackCluster cluster = start(system());
        MemberStatusSampler sampler = own(new MemberStatusSampler(cluster));
        LeaseLoad load = own(new LeaseLoad(cluster.endpoints(), leases, ttlSeconds));
        boolean held = measure(new LoadGenerator(connect(cluster, clients)), load);
        printLine(
                "%d leader changes; memory of a member up to %,d MiB",
                sampler.leaderChanges(), sampler.maxResidentMiB());
        return held;
    }

    private boolean measure(LoadGenerator puts, LeaseLoad load) throws IOException, InterruptedException {
        LoadResult alone = puts.run(spec(warmupSeconds, Math.min(seconds, 20)));
        printLine("granting %,d leases of %d s ...", leases, ttlSeconds);
        printLine("granted, with a key on each, in %.1f s", secondsOf(load::grant));

        long before = load.renewed();
        LoadResult duringRenewals = puts.run(spec(0, seconds));
        long renewed = load.renewed() - before;
        int endedMeanwhile = load.expiries().count();
        printLine(
                "kept alive for %d s: %,d renewals a second; %,d were late; %,d of %,d leases ended",
                seconds, renewed / seconds, load.late(), endedMeanwhile, leases);

        load.stopRenewals();
        printLine("letting the leases expire ...");
        LeaseExpiryWatcher expiries = load.expiries();
        expiries.await(1, ttlSeconds + TIMEOUT_SECONDS);
        LoadResult during = puts.run(spec(0, Math.max(1, leases / ENDS_PER_SECOND * 8 / 10)));
        int meanwhile = expiries.count();
        expiries.await(leases, leases / ENDS_PER_SECOND + TIMEOUT_SECONDS);
        printLine(
                "all expired within %.1f s, %,d of them while puts were measured; %,d too early%s",
                expiries.seconds(),
                meanwhile,
                expiries.early(),
                expiries.early() == 0 ? "" : ", by up to " + expiries.earliestByMillis() + " ms");

        TextTable table = tableOfPuts();
        row(table, "without leases", alone);
        row(table, "during the renewals", duringRenewals);
        row(table, "during the expiry", during);
        printLine(table);
        boolean held = endedMeanwhile == 0
                && expiries.early() == 0
                && load.gone() == 0
                && load.broken() == 0
                && alone.failed() + duringRenewals.failed() + during.failed() == 0;
        printLine(
                "%s: none ended early, no renewal was refused (%,d) or stream broken (%,d), no put failed",
                held ? "yes" : "NO", load.gone(), load.broken());
        return held;
    }

    private LoadSpec spec(int warmup, int length) {
        return load(WorkloadMix.PUT, clients, rate, warmup, length, options);
    }
}
