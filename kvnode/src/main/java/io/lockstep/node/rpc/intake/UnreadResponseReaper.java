package io.lockstep.node.rpc.intake;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Drops answers that their clients don't read in time, because they hold memory or disk space that other calls need. A
 * larger answer gets more time. Any thread may call; one thread ticks.
 */
public final class UnreadResponseReaper {
    /** Smaller answers are not tracked: a client would need thousands of calls to hold much memory with them. */
    public static final int MIN_BYTES = 16 << 10;

    /** The timeout of an answer grows by the base timeout for every this many bytes. */
    private static final double PART_BYTES = 64 << 20;

    /** An answer that is being sent. Compared by identity. */
    public interface Unread {
        /** Ends the call, because its client has not read the answer in time. Any thread may call. */
        void abort();
    }

    private final long timeoutNanos;
    private final Map<Unread, Long> deadlines = new ConcurrentHashMap<>();
    private final LongAdder dropped = new LongAdder();

    /** @param timeout the timeout for a short answer; an answer of 64 MiB gets twice as long, and so on */
    public UnreadResponseReaper(Duration timeout) {
        this.timeoutNanos = timeout.toNanos();
    }

    public void await(Unread answer, long bytes) {
        deadlines.put(answer, System.nanoTime() + (long) (timeoutNanos * (1 + bytes / PART_BYTES)));
    }

    /** Stops tracking an answer, because it was read or its client is gone. */
    public void done(Unread answer) {
        deadlines.remove(answer);
    }

    /** @param nowNanos on the clock of {@link System#nanoTime} */
    public void onTick(long nowNanos) {
        deadlines.forEach((answer, deadline) -> {
            if (nowNanos - deadline >= 0 && deadlines.remove(answer) != null) {
                dropped.increment();
                answer.abort();
            }
        });
    }

    /** Returns how many answers have been dropped since the node started. */
    public long dropped() {
        return dropped.sum();
    }
}
