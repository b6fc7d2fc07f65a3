package io.lockstep.node.state.mvcc;

import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvException;
import java.util.function.Consumer;

/**
 * Bounds the memory of the previous values ({@code prev_kv}) in the response of one write. If they don't fit, the write
 * takes effect without a response, as with {@link WriteTxnRangeReader}. Apply thread only, except for {@link #close}.
 */
public final class PreviousValues implements AutoCloseable {
    private final ResponseMemoryBudget budget = ResponseMemoryBudget.ofWrite();
    private boolean lost;

    /** Passes the version to the response if it fits. */
    public void add(StoredKeyValue previous, Consumer<KeyValue> response) {
        if (lost) {
            return;
        }
        try {
            budget.keep((long) ResponseMemoryBudget.PAIR_BYTES + previous.sizeBytes());
            response.accept(previous.message());
        } catch (KvException full) {
            lost = true;
        }
    }

    /** Whether the response lacks values. */
    public boolean areLost() {
        return lost;
    }

    /** Releases the memory, when the response has been handed to its caller or dropped. */
    @Override
    public void close() {
        budget.close();
    }
}
