package io.lockstep.node.state.mvcc;

import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of the previous values ({@code prev_kv}) in the response of one write. If they don't fit, the write
 * takes effect without a response, as with {@link WriteTxnRangeReader}. Apply thread only, except for {@link #close}.
 */
public final class PreviousValues implements AutoCloseable {
    /** This much is always answered, and so is the first value. It counts as changed, so a batch has little more. */
    private static final long FREE_BYTES = 4 << 20;

    private @Nullable ResponseMemoryBudget budget;
    private long bytes;
    private boolean lost;

    /** Passes the version to the response if it fits. */
    public void add(StoredKeyValue previous, Consumer<KeyValue> response) {
        boolean first = bytes == 0;
        bytes += ResponseMemoryBudget.PAIR_BYTES + previous.sizeBytes();
        lost = lost || !(first || bytes <= FREE_BYTES || reserve());
        if (!lost) {
            response.accept(previous.message());
        }
    }

    private boolean reserve() {
        if (budget == null) {
            budget = ResponseMemoryBudget.ofWrite();
        }
        try {
            budget.require(bytes);
            return true;
        } catch (KvException full) {
            return false;
        }
    }

    /** Whether the response lacks values. */
    public boolean areLost() {
        return lost;
    }

    /** Releases the memory, when the response has been handed to its caller or dropped. */
    @Override
    public void close() {
        if (budget != null) {
            budget.close();
        }
    }
}
