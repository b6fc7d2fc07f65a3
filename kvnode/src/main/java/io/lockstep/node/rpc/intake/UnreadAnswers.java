package io.lockstep.node.rpc.intake;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Answers that wait for their clients to take them, in memory or on disk, which others need too. Each has some time, and more the longer it is; one
 * whose client has not taken it by then is given up. Any thread; one ticks.
 */
public final class UnreadAnswers {
    /** Shorter ones are not counted: a client would need thousands of calls to hold much with them. */
    public static final int MIN_BYTES = 16 << 10;

    /** Each of them adds the same time once more. */
    private static final double PART_BYTES = 64 << 20;

    /** An answer on its way. Equal only to itself. */
    public interface Unread {
        /** Its time is over: ends the call. Any thread. */
        void giveUp();
    }

    private final long patienceNanos;
    private final Map<Unread, Long> deadlines = new ConcurrentHashMap<>();
    private final LongAdder givenUp = new LongAdder();

    /** @param patience for a short answer; one of 64 MiB has twice as long, and so on */
    public UnreadAnswers(Duration patience) {
        this.patienceNanos = patience.toNanos();
    }

    public void await(Unread answer, long bytes) {
        deadlines.put(answer, System.nanoTime() + (long) (patienceNanos * (1 + bytes / PART_BYTES)));
    }

    /** It is taken, or its client is gone. */
    public void done(Unread answer) {
        deadlines.remove(answer);
    }

    /** @param nowNanos of {@link System#nanoTime} */
    public void onTick(long nowNanos) {
        deadlines.forEach((answer, deadline) -> {
            if (nowNanos - deadline >= 0 && deadlines.remove(answer) != null) {
                givenUp.increment();
                answer.giveUp();
            }
        });
    }

    /** Since the start. */
    public long givenUp() {
        return givenUp.sum();
    }
}
