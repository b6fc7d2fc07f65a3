package io.lockstep.jepsen.recipe;

import com.google.gson.annotations.SerializedName;
import io.lockstep.jepsen.check.ChartInterval;
import java.util.List;
import java.util.Locale;

/**
 * One hold of a lock or a permit, or one term of a latch, as its holder saw it. Times are {@link System#nanoTime}.
 *
 * @param prefix the key prefix of the lock, semaphore or latch; saved histories use its older name
 * @param holder a unique name for this hold
 * @param share how much of the capacity the hold takes: all of it for a writer, 1 for a reader or a permit
 * @param revision a revision at which the hold was valid, or {@link #UNKNOWN_REVISION} if only its writes show one
 * @param acquiredNanos when the holder learned that it had acquired the hold
 * @param heldNanos the last time at which the holder was sure, by its own clock, that the hold was valid
 * @param marks the fenced writes that the holder made
 */
public record LockOrPermitHold(
        @SerializedName("what") String prefix,
        String holder,
        int share,
        int capacity,
        long revision,
        long acquiredNanos,
        long heldNanos,
        List<FencedWrite> marks) {
    public static final long UNKNOWN_REVISION = 0;

    /**
     * A fenced write.
     *
     * @param value a unique value
     * @param answeredNanos when the call returned
     */
    public record FencedWrite(String value, FencedWriteOutcome outcome, long answeredNanos) {}

    public LockOrPermitHold {
        marks = List.copyOf(marks);
    }

    /** Returns the key to which all holders of this lock or semaphore make their fenced writes. */
    public static String fencedKeyOf(String prefix) {
        return prefix + ".marks";
    }

    ChartInterval picture() {
        return new ChartInterval(holder, share + " of " + capacity, acquiredNanos, heldNanos);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s, who had %d of %d of %s for %.3f s%s",
                holder,
                share,
                capacity,
                prefix,
                (heldNanos - acquiredNanos) / 1e9,
                revision == UNKNOWN_REVISION ? "" : ", from revision " + revision);
    }
}
