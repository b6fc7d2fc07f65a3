package io.lockstep.client.internal.queue;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Compare;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.once.IdempotencyKey;
import java.util.List;

/**
 * Builds the transactions that claim an item under a lease. Each writes the item's id into the idempotency key, or an
 * empty value if it has claimed nothing.
 */
record ClaimTxns(QueueKeyLayout keys, long lease, IdempotencyKey idempotencyKey) {
    /** Claims the first of the items that exists and is free. */
    Txn firstFree(List<ByteString> ids) {
        if (ids.isEmpty()) {
            return Txn.of(idempotencyKey.change(ByteString.EMPTY));
        }
        ByteString id = ids.getFirst();
        return Txn.when(Compare.exists(keys.item(id)), isFree(id))
                .then(claim(id))
                .otherwise(Op.txn(firstFree(ids.subList(1, ids.size()))));
    }

    /**
     * Claims the item only if it is unchanged, and has no history of attempts or failures. The consumer then knows all
     * about it without a read. The same transaction deletes the key of the consumer's permit.
     */
    Txn newItem(KeyValue item, ByteString permit) {
        ByteString id = keys.id(item);
        KeyRange about = KeyRange.prefix(keys.about(id));
        Compare isUnchanged = Compare.modRevision(item.getKey()).equalTo(item.getModRevision());
        return Txn.when(isUnchanged, isFree(id), Compare.missing(about.key()).forRange(about.end()))
                .then(claim(id))
                .then(Op.delete(permit))
                .otherwise(idempotencyKey.change(ByteString.EMPTY));
    }

    private Compare isFree(ByteString id) {
        return Compare.missing(keys.claim(id));
    }

    private Op[] claim(ByteString id) {
        return new Op[] {
            Op.put(keys.claim(id), ByteString.EMPTY, PutOptions.DEFAULT.lease(lease)),
            Op.put(keys.about(id, QueueKeyLayout.About.CLAIMS), ByteString.EMPTY),
            idempotencyKey.change(id)
        };
    }
}
