package io.lockstep.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.Compare;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Generates the operations of one client. Not thread-safe: a client has one operation at a time. */
final class OperationSource {
    private static final int RANGE_KEYS = 100;
    private static final int LIST_KEYS = 500;

    private final WorkloadMix mix;
    private final SplittableRandom random;
    private final KeyPicker keys;
    private final int keyCount;
    private final String prefix;
    private final ValuePool values;
    private final int valueBytes;
    /**
     * The last modRevision seen of each key, for compare-and-set. All event loops read and write it. An outdated value
     * only makes a comparison fail, as it would for any client.
     */
    private final AtomicLongArray known;

    private record Tables(KeyPicker.Zipf zipf, AtomicLongArray known, ValuePool values) {}

    private OperationSource(LoadSpec spec, SplittableRandom random, Tables shared) {
        this.mix = spec.mix();
        this.random = random;
        this.keyCount = spec.keys().count();
        this.prefix = spec.keys().prefix();
        this.keys = new KeyPicker(
                random.split(), keyCount, shared.zipf(), !spec.keys().zipf());
        this.values = shared.values();
        this.valueBytes = spec.keys().valueBytes();
        this.known = shared.known();
    }

    /** Returns a source for each client. The sources share their large tables. */
    static List<OperationSource> of(LoadSpec spec, int clients) {
        KeyPicker.Zipf zipf = KeyPicker.Zipf.of(spec.keys().zipf() ? spec.keys().count() : 1);
        AtomicLongArray known = new AtomicLongArray(
                spec.mix() == WorkloadMix.TXN_CAS ? spec.keys().count() : 0);
        SplittableRandom random = new SplittableRandom(spec.seed());
        Tables shared =
                new Tables(zipf, known, new ValuePool(random, spec.keys().compressible()));
        List<OperationSource> sources = new ArrayList<>(clients);
        for (int i = 0; i < clients; i++) {
            sources.add(new OperationSource(spec, random.split(), shared));
        }
        return sources;
    }

    Operation next() {
        int number = keys.next();
        return switch (mix) {
            case PUT, PUT_4K, PUT_100K, WATCHED_PUT, JAVA_PUT -> put(number);
            case TXN_100 -> puts(first(number, RANGE_KEYS), first(number, RANGE_KEYS) + RANGE_KEYS);
            case TXN_SPREAD -> spreadPuts();
            case LIST_500 -> range(number, LIST_KEYS, false);
            case CONNECT ->
                new Operation.Connect(RangeRequest.newBuilder()
                        .setKey(key(number))
                        .setSerializable(true)
                        .build());
            case GET -> get(key(number), false);
            case STALE_GET -> get(key(number), true);
            case TXN_CAS -> cas(number);
            case RANGE_100 -> range(number, RANGE_KEYS, false);
            case STALE_RANGE_100 -> range(number, RANGE_KEYS, true);
            case MIXED -> random.nextInt(2) == 0 ? put(number) : get(key(number), false);
        };
    }

    /** Records the key's revision from the response to a compare-and-set, whose else branch reads the key. */
    void learn(Operation operation, @Nullable Message response) {
        if (operation instanceof Operation.Cas cas && response instanceof TxnResponse txn) {
            if (txn.getSucceeded()) {
                known.set(cas.key(), txn.getHeader().getRevision());
            } else if (txn.getResponsesCount() > 0) {
                RangeResponse range = txn.getResponses(0).getResponseRange();
                known.set(cas.key(), range.getKvsCount() > 0 ? range.getKvs(0).getModRevision() : 0);
            }
        }
    }

    private Operation put(int number) {
        return new Operation.Put(request(number));
    }

    /** Returns an operation that writes the keys from {@code from} up to, but not including, {@code to}. */
    Operation puts(int from, int to) {
        return new Operation.Puts(
                IntStream.range(from, to).mapToObj(this::request).toList());
    }

    private Operation spreadPuts() {
        int count = Math.min(RANGE_KEYS, keyCount);
        int part = keyCount / count;
        return new Operation.Puts(IntStream.range(0, count)
                .mapToObj(each -> request(each * part + random.nextInt(part)))
                .toList());
    }

    private PutRequest request(int number) {
        return PutRequest.newBuilder().setKey(key(number)).setValue(value()).build();
    }

    static Operation get(ByteString key, boolean stale) {
        return new Operation.Range(
                RangeRequest.newBuilder().setKey(key).setSerializable(stale).build());
    }

    private int first(int number, int count) {
        return Math.max(0, Math.min(number, keyCount - count));
    }

    private Operation range(int number, int count, boolean stale) {
        int first = first(number, count);
        return new Operation.Range(RangeRequest.newBuilder()
                .setKey(key(first))
                .setRangeEnd(key(first + count))
                .setSerializable(stale)
                .build());
    }

    private Operation cas(int number) {
        ByteString key = key(number);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addCompareBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(known.get(number));
        txn.addSuccess(RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value())));
        txn.addFailure(RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(key).setKeysOnly(true)));
        return new Operation.Cas(txn.build(), number);
    }

    private ByteString key(int number) {
        return LoadSpec.KeySpec.key(prefix, number);
    }

    private ByteString value() {
        return values.value(random, valueBytes);
    }
}
