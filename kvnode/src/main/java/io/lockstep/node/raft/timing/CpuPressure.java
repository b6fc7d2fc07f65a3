package io.lockstep.node.raft.timing;

import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Tracks which members are short of CPU time, so that a busy member is not mistaken for a dead or distant one. This
 * member measures its own {@link LostTime}, and the other voters report theirs through the {@code LatencyMonitor}. Any
 * thread may call this class.
 */
public final class CpuPressure {
    /** A member is short of CPU if it loses this much of its time. */
    public static final int SHORT_PERCENT = 20;

    /**
     * For how long a shortage is still assumed after it was last measured. A shortage leads to larger batches, which
     * reduce the load. That relief alone must not immediately switch the larger batches off again.
     */
    private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Written by the event loop, like the next field. */
    private volatile LostTime own = LostTime.none(System.nanoTime());

    private volatile long shortUntilNanos = System.nanoTime();

    /** The lost percentage of each other voter that answers. Written by the watchdog. */
    private volatile Map<Long, Integer> reported = Map.of();

    /** Measures the lost time of this event loop until it closes. */
    public void start(ScheduledExecutorService loop) {
        loop.execute(() -> {
            own = LostTime.none(System.nanoTime());
            probe(loop);
        });
    }

    private void probe(ScheduledExecutorService loop) {
        long nowNanos = System.nanoTime();
        LostTime next = own.afterProbe(nowNanos);
        own = next;
        if (percent() >= SHORT_PERCENT) {
            shortUntilNanos = nowNanos + HOLD_NANOS;
        }
        loop.schedule(() -> probe(loop), next.dueNanos() - nowNanos, TimeUnit.NANOSECONDS);
    }

    public int percent() {
        return (int) (100 * own.share());
    }

    public void onReports(Map<Long, Integer> percents) {
        reported = Map.copyOf(percents);
    }

    /** By how much this member extends its timeouts, because it could not listen; at most 3 s. */
    public long extensionNanos() {
        return own.nanos(System.nanoTime());
    }

    /**
     * By how much this member extends its timeout for a response from the given peer. The peer may be short of CPU too,
     * so the larger of the two lost times is used.
     */
    public long extensionNanos(long memberId) {
        return Math.max(extensionNanos(), LostTime.nanosAt(reported.getOrDefault(memberId, 0)));
    }

    /**
     * Stretches a timer's interval to make up for the time that this member loses, by a factor of at most four. For
     * example, if the member loses half of its time, 100 ms becomes 200 ms.
     */
    public long stretched(long millis) {
        return millis + millis * LostTime.nanosAt(percent()) / TimeUnit.SECONDS.toNanos(1);
    }

    public boolean isShort(long memberId) {
        return reported.getOrDefault(memberId, 0) >= SHORT_PERCENT;
    }

    /** Whether this member's commits wait for CPU time: its own, the leader's, or that of most other voters. */
    public boolean delaysCommits(long leaderId) {
        return System.nanoTime() - shortUntilNanos < 0 || isShort(leaderId) || 2 * shortVoters() > reported.size();
    }

    /** How many other voters are short of CPU. */
    public int shortVoters() {
        int count = 0;
        for (int percent : reported.values()) {
            count += percent >= SHORT_PERCENT ? 1 : 0;
        }
        return count;
    }
}
