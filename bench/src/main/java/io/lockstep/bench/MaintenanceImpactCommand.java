package io.lockstep.bench;

import io.lockstep.api.CompactionRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.LoadSpec.KeySpec;
import io.lockstep.bench.load.WorkloadMix;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compacts and takes backups while puts run, and measures the effect on the puts. */
@Command(
        name = "upkeep",
        description = {
            "Measure how a compaction and backups (snapshots) slow down puts.",
            "",
            "The command first writes the history, one put for each revision, which takes minutes."
        })
final class MaintenanceImpactCommand extends ClusterBenchCommand {
    private static final int WRITERS_OF_HISTORY = 256;
    private static final int STEP_SECONDS = 5;
    private static final int PAUSE_SECONDS = 2;

    @Option(names = "--revisions", paramLabel = "N", description = "Number of revisions to write and then compact.")
    int revisions = 1_000_000;

    @Option(names = "--clients", paramLabel = "N", description = "Number of puts in flight.")
    int clients = 64;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Duration of the baseline (puts alone), and of the series of backups.")
    int seconds = 20;

    @Mixin
    LoadOptions options = new LoadOptions();

    @Override
    boolean measure() throws IOException, InterruptedException {
        within("--revisions", revisions, 1, 100_000_000);
        LoadSpec puts = load(WorkloadMix.PUT, clients, 0, PAUSE_SECONDS, seconds, options);
        GrpcConnections connections = connect(start(system()), WRITERS_OF_HISTORY);
        LoadGenerator generator = new LoadGenerator(connections);
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(connections.channel(0));
        LoadSpec history = load(WorkloadMix.PUT, WRITERS_OF_HISTORY, 0, 0, STEP_SECONDS, options);
        while (revision(kv) < revisions) {
            generator.run(history);
            printLine("%,d of %,d revisions written", revision(kv), revisions);
        }
        TextTable table = tableOfPuts();
        row(table, "alone", generator.run(puts));
        CompactionRequest compaction = CompactionRequest.newBuilder()
                .setRevision(revision(kv))
                .setPhysical(true)
                .build();
        LoadSpec meanwhile = puts.lasting(seconds);
        row(table, "during a compaction", generator.runDuring(meanwhile, () -> kv.compact(compaction)));
        row(table, "alone", generator.run(puts));
        row(table, "during snapshots", generator.runDuring(meanwhile, () -> takeSnapshots(connections)));
        printLine(table);
        return true;
    }

    private static long revision(KVGrpc.KVBlockingStub kv) {
        return kv.range(RangeRequest.newBuilder().setKey(KeySpec.key(0)).build())
                .getHeader()
                .getRevision();
    }

    /**
     * Takes backups in a row for as long as the baseline lasted. A single backup takes about a second, and the p99 of
     * such a short time would show only one pause that hits all clients.
     */
    private void takeSnapshots(GrpcConnections connections) {
        long begin = System.nanoTime();
        int taken = 0;
        long bytes = 0;
        do {
            Iterator<SnapshotResponse> parts = MaintenanceGrpc.newBlockingStub(connections.channel(0))
                    .withDeadlineAfter(5, TimeUnit.MINUTES)
                    .snapshot(SnapshotRequest.getDefaultInstance());
            while (parts.hasNext()) {
                bytes += parts.next().getBlob().size();
            }
            taken++;
        } while (System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(seconds));
        printLine("%,d snapshots taken, of %,d MB each", taken, bytes / taken / 1_000_000);
    }
}
