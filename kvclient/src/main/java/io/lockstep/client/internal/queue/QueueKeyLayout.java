package io.lockstep.client.internal.queue;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.WorkQueue;
import io.lockstep.client.internal.backend.KeyPrefix;
import java.util.Locale;
import java.util.UUID;

/**
 * The key layout of a {@link WorkQueue}. The keys of items sort in the order in which the items were added.
 *
 * <pre>
 * items/ID           the value
 * taken/ID           a claim, under the lease of a consumer or of a delay
 * about/ID/claims    its version counts the claims
 * about/ID/refunds   its version counts the claims that don't count as attempts
 * about/ID/failure   why a dead letter has failed
 * takers/            the consumers that wait
 * clients/           idempotency keys
 * dead.queue/        the queue of dead letters
 * </pre>
 *
 * @param start the prefix of all keys of the queue
 */
public record QueueKeyLayout(ByteString start) {
    private static final String SUFFIX = ".queue/";

    /** How much of its error a dead letter keeps if its request would otherwise be too large. */
    static final int SHORT_ERROR_CHARS = 100;

    /** Smaller items are far from any sensible limit on requests. */
    private static final int LARGE_BYTES = 16 << 10;

    private static final long ORIGIN_NANOS = System.nanoTime();

    public static QueueKeyLayout of(KeyPrefix prefix, String name) {
        return new QueueKeyLayout(prefix.name(name).concat(ByteString.copyFromUtf8(SUFFIX)));
    }

    /**
     * Returns the id for an item that is added now. Ids sort by revision first, since a later addition reads a higher
     * revision. Items of one transaction may have the same revision, so this process's monotonic clock breaks the tie.
     *
     * @param revision the store's current revision, read linearizably
     */
    public static ByteString newId(long revision) {
        return ByteString.copyFromUtf8(String.format(
                Locale.ROOT, "%016x-%016x-%s", revision, System.nanoTime() - ORIGIN_NANOS, UUID.randomUUID()));
    }

    /** Returns the queue's name, including the keyspace's prefix. */
    public String name() {
        return start.substring(0, start.size() - SUFFIX.length()).toStringUtf8();
    }

    public QueueKeyLayout deadLetters() {
        return new QueueKeyLayout(below("dead" + SUFFIX));
    }

    /** Returns the prefix of the keys that describe an item, and are deleted with it. */
    ByteString about(ByteString id) {
        return below("about/" + id.toStringUtf8() + "/");
    }

    ByteString about(ByteString id, About what) {
        return about(id).concat(ByteString.copyFromUtf8(what.name().toLowerCase(Locale.ROOT)));
    }

    enum About {
        CLAIMS,
        REFUNDS,
        FAILURE
    }

    public ByteString items() {
        return below("items/");
    }

    public ByteString item(ByteString id) {
        return items().concat(id);
    }

    ByteString id(KeyValue item) {
        return item.getKey().substring(items().size());
    }

    /**
     * Returns the operation that adds an item. A request that moves the item to the dead letters, or back, is larger,
     * because it names more keys. So the operation for a large item is padded to that size, in a branch that never
     * runs. The server then refuses an oversized item when it is added, and not when it must be moved.
     */
    public Op adding(ByteString id, ByteString value) {
        Op put = Op.put(item(id), value);
        if (value.size() < LARGE_BYTES) {
            return put;
        }
        int keyBytes = deadLetters().about(id, About.FAILURE).size();
        byte[] reserve = new byte[8 * keyBytes + 4 * SHORT_ERROR_CHARS];
        return Op.txn(Txn.of(put).otherwise(Op.put(item(id), ByteString.copyFrom(reserve))));
    }

    /** Returns the prefix of the claims. No consumer can take an item while it has a claim. */
    ByteString claims() {
        return below("taken/");
    }

    public ByteString claim(ByteString id) {
        return claims().concat(id);
    }

    /** Returns the name of the semaphore at which idle consumers wait for an item. */
    ByteString takers() {
        return below("takers");
    }

    public ByteString idempotencyKeys() {
        return below("clients/");
    }

    /**
     * Returns the range that an idle consumer watches: items, claims and waiting consumers. It excludes the clients'
     * idempotency keys, which change with each transaction.
     */
    KeyRange watched() {
        return KeyRange.between(items(), KeyRange.prefix(below("takers/")).end());
    }

    private ByteString below(String name) {
        return start.concat(ByteString.copyFromUtf8(name));
    }
}
