package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Compare;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import java.util.UUID;

/**
 * A key that only this client writes, and that each {@link ExactlyOnceTxn} changes to prove that it has happened. One
 * transaction at a time borrows it from its {@link IdempotencyKeyLease}.
 */
public final class IdempotencyKey {
    /** The placeholder in a {@link NumberedTxn}. Its key is never sent, and no user can name it. */
    static final IdempotencyKey NONE =
            new IdempotencyKey(ByteString.copyFromUtf8(UUID.randomUUID().toString()), new IdempotencyKeyLease(0, 0));

    private final ByteString key;
    private final IdempotencyKeyLease lease;
    private KeyValue seen = KeyValue.getDefaultInstance();

    IdempotencyKey(ByteString key, IdempotencyKeyLease lease) {
        this.key = key;
        this.lease = lease;
    }

    boolean hasKey(ByteString other) {
        return key.equals(other);
    }

    IdempotencyKeyLease lease() {
        return lease;
    }

    /** Returns the idempotency key as the last transaction left it. The mod revision is 0 if the key is unused. */
    KeyValue seen() {
        return seen;
    }

    /**
     * Returns the condition that the idempotency key has not changed since its last use. Each transaction that uses it
     * must include it.
     */
    public Compare isUnchanged() {
        return Compare.modRevision(key).equalTo(seen.getModRevision());
    }

    /**
     * Returns the put of the idempotency key, which each transaction that uses it must run. The note is the value, and
     * records what the transaction did.
     */
    public Op change(ByteString note) {
        return Op.put(key, note, PutOptions.DEFAULT.lease(lease.id()));
    }

    Op read() {
        return Op.get(key);
    }

    void observe(KeyValue stored) {
        seen = stored;
    }
}
