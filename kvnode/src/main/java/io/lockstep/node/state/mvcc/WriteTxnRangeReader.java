package io.lockstep.node.state.mvcc;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the ranges of a transaction that writes. The ranges are needed only for the response, and all writes of this
 * member wait while they are read. If they need too much time or memory, the transaction takes effect without a
 * response. It can't be rejected, because other members may already have applied it. Apply thread only, except for
 * {@link #close}.
 */
public final class WriteTxnRangeReader implements AutoCloseable {
    /** The time limit for all ranges together. It is checked between ranges, and periodically within long ones. */
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The memory of a range's response in addition to its pairs. */
    private static final int RANGE_BYTES = 384;

    private final MvccWriter writer;
    private final LongSupplier nanoTime;

    /** The memory budget of the response; null until the first range is read. */
    private @Nullable ResponseMemoryBudget budget;

    private long begunNanos;
    private @Nullable KvError shortage;

    public WriteTxnRangeReader(MvccWriter writer, LongSupplier nanoTime) {
        this.writer = writer;
        this.nanoTime = nanoTime;
    }

    /** Reads a range, including the current command's changes. Returns null once a limit has been exceeded. */
    public RangeResponse.@Nullable Builder read(RangeRequest request) {
        ResponseMemoryBudget all = budget;
        if (all == null) {
            begunNanos = nanoTime.getAsLong();
            all = ResponseMemoryBudget.ofWrite();
            budget = all;
        }
        if (shortage == null) {
            try {
                requireTime();
                all.keep(RANGE_BYTES);
                return ReadOnlyTxn.withHeader(writer.ranges(this::requireTime).execute(request, all));
            } catch (OutOfTimeException e) {
                shortage = KvError.TXN_READS_TOO_LONG;
            } catch (KvException e) {
                shortage = e.error();
            }
        }
        return null;
    }

    /** Returns why the response lacks ranges, or null if it has all. */
    public @Nullable KvError shortage() {
        return shortage;
    }

    private void requireTime() {
        if (nanoTime.getAsLong() - begunNanos > MAX_NANOS) {
            throw new OutOfTimeException();
        }
    }

    /** Releases the memory budget. Call it once, when the response has been handed to its caller or dropped. */
    @Override
    public void close() {
        if (budget != null) {
            budget.close();
        }
    }

    private static final class OutOfTimeException extends RuntimeException {
        private static final long serialVersionUID = 1;

        OutOfTimeException() {
            super("no time is left", null, false, false);
        }
    }
}
