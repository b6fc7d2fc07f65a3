package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RangeStreamResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.Pacer;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.process.ProcessUsage;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Reads one long list with RangeStream and with Range, and checks that both return the same. */
@Command(
        name = "list",
        description = {
            "Read one long list as a stream and as a single response.",
            "",
            "Shows the time to the first and the last key, and the member's memory. Exits with 1 if the"
                    + " two results differ. For the single response, this process needs a heap of four times the"
                    + " list's size: set it with LOCKSTEP_JVM_OPTIONS."
        })
final class LargeRangeReadCommand extends ClusterBenchCommand {
    private static final int KEYS_A_TXN = 100;
    private static final int TXN_BYTES = 1 << 20;
    /** Heap bytes needed for each byte of the list: gRPC holds a response as frames, as an array and as a message. */
    private static final int HEAP_PER_BYTE = 4;

    private static final int SAMPLES_PER_SECOND = 50;
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("list/"))
            .setRangeEnd(ByteString.copyFromUtf8("list0"))
            .build();

    @Option(names = "--megabytes", paramLabel = "N", description = "Total size of the list's values.")
    int megabytes = 500;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "Size of each value.")
    int valueBytes = 10_000;

    @Override
    boolean measure() throws IOException, InterruptedException {
        within("--megabytes", megabytes, 1, 1_500);
        within("--value-size", valueBytes, 100, 1_000_000);
        if (Runtime.getRuntime().maxMemory() < megabytes * 1_000_000L * HEAP_PER_BYTE) {
            int mebibytes = (HEAP_PER_BYTE + 1) * megabytes;
            throw new LoadFailedException("the heap of this process is too small for one answer of " + megabytes
                    + " MB: run the command with LOCKSTEP_JVM_OPTIONS='-Xmx" + mebibytes
                    + "m -XX:MaxDirectMemorySize=" + mebibytes + "m', which leaves the members as they are");
        }
        LoopbackCluster cluster = start(system());
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(connect(cluster, 1).channel(0));
        fill(kv);
        cluster.settle();
        return compare(kv, cluster.processes().get(0));
    }

    /** Writes the list. Its values are random, so that the store cannot compress them. */
    private void fill(KVGrpc.KVBlockingStub kv) {
        Random random = new Random(1);
        long keys = megabytes * 1_000_000L / valueBytes;
        int keysATxn = Math.min(KEYS_A_TXN, TXN_BYTES / valueBytes);
        byte[] value = new byte[valueBytes];
        for (long key = 0; key < keys; ) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (; key < keys && txn.getSuccessCount() < keysATxn; key++) {
                random.nextBytes(value);
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(ByteString.copyFromUtf8(figure("list/%09d", key)))
                        .setValue(ByteString.copyFrom(value));
            }
            kv.txn(txn.build());
        }
        printLine("%,d keys of %,d bytes written", keys, valueBytes);
    }

    private boolean compare(KVGrpc.KVBlockingStub kv, ProcessHandle member) {
        TextTable table = new TextTable("", "first key, ms", "last key, ms", "member before, MiB", "at most, MiB");
        boolean same = true;
        for (RangeRequest request :
                List.of(ALL, ALL.toBuilder().setKeysOnly(true).build())) {
            String what = request.getKeysOnly() ? ", keys only" : "";
            Digest streamed = read(
                    table,
                    "RangeStream" + what,
                    member,
                    () -> Iterators.transform(kv.rangeStream(request), RangeStreamResponse::getRangeResponse));
            Digest whole = read(
                    table,
                    "Range" + what,
                    member,
                    () -> List.of(kv.range(request)).iterator());
            same &= streamed.equals(whole);
        }
        printLine(table);
        printLine(same ? "merged, the chunks equal the single answer" : "THE CHUNKS DIFFER FROM THE SINGLE ANSWER");
        return same;
    }

    /** A summary by which the merged chunks are compared with the single response. */
    private record Digest(long keys, long checksum, RangeResponse withoutKeys) {}

    private static Digest read(
            TextTable table, String what, ProcessHandle member, Supplier<Iterator<RangeResponse>> answers) {
        long before = ProcessUsage.of(member).residentMiB();
        LongAccumulator most = new LongAccumulator(Math::max, before); // the pacer writes it, and this thread reads it
        Pacer.Tick sample =
                (number, dueNanos) -> most.accumulate(ProcessUsage.of(member).residentMiB());
        Reading reading = new Reading();
        try (Pacer sampler = new Pacer("bench-memory", SAMPLES_PER_SECOND, sample)) {
            sampler.start();
            answers.get().forEachRemaining(reading::add);
        } catch (RuntimeException | OutOfMemoryError e) {
            throw new LoadFailedException("the list could not be read: " + Throwables.getRootCause(e));
        }
        table.row(what, reading.firstMillis, reading.lastMillis, before, most.get());
        return new Digest(reading.keys, reading.checksum.getValue(), reading.withoutKeys.build());
    }

    /** The progress of one read. */
    private static final class Reading {
        private final CRC32C checksum = new CRC32C();
        private final RangeResponse.Builder withoutKeys = RangeResponse.newBuilder();
        private final long beginNanos = System.nanoTime();
        private long keys;
        private long firstMillis;
        private long lastMillis;

        void add(RangeResponse chunk) {
            lastMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos);
            firstMillis = keys == 0 ? lastMillis : firstMillis;
            keys += chunk.getKvsCount();
            chunk.getKvsList().stream().map(KeyValue::toByteArray).forEach(checksum::update);
            withoutKeys.mergeFrom(chunk.toBuilder().clearKvs().build());
        }
    }
}
