package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.check.Stretch;
import java.util.List;
import java.util.Locale;

/**
 * One hold of a lock or of a permit, or one term of a latch, as its holder knows it. Times are of the harness's monotonic clock.
 *
 * @param what the key below which the lock or the semaphore lies
 * @param holder a name that no other hold has
 * @param share how much of the capacity it takes: a writer takes all of it, a reader or the holder of a permit 1
 * @param revision at which it was certainly held; {@link #UNKNOWN_REVISION}: only its marks in the log show one
 * @param acquiredNanos when the holder learned that it has it
 * @param heldNanos when the holder last found it certainly held, by its own clock
 * @param marks what it wrote on the condition that it was still held
 */
public record Hold(
        String what,
        String holder,
        int share,
        int capacity,
        long revision,
        long acquiredNanos,
        long heldNanos,
        List<Mark> marks) {
    public static final long UNKNOWN_REVISION = 0;

    /**
     * A fenced write.
     *
     * @param value that nobody else writes
     * @param answeredNanos when its outcome was known
     */
    public record Mark(String value, Fenced outcome, long answeredNanos) {}

    public Hold {
        marks = List.copyOf(marks);
    }

    /** The key of all marks for the same lock or semaphore. */
    public static String marksOf(String what) {
        return what + ".marks";
    }

    Stretch picture() {
        return new Stretch(holder, share + " of " + capacity, acquiredNanos, heldNanos);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%s, who had %d of %d of %s for %.3f s%s",
                holder,
                share,
                capacity,
                what,
                (heldNanos - acquiredNanos) / 1e9,
                revision == UNKNOWN_REVISION ? "" : ", from revision " + revision);
    }
}
