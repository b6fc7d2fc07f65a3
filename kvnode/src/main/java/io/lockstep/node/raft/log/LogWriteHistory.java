package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Records how long the most recent writes to the log took. The methods are synchronized because JRaft's log thread adds
 * measurements, while the watchdog thread and the peer port's event loops read them a few times a second.
 */
public final class LogWriteHistory {
    /** Covers a few seconds of full load. */
    private static final int MAX_WRITES = 1 << 14;

    private static final long HANGING_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final long[] firstIndexes = new long[MAX_WRITES];
    private final int[] micros = new int[MAX_WRITES];
    private long writes;
    private long bytes;
    private boolean writing;
    private long begunNanos;

    synchronized void begin(long nowNanos) {
        writing = true;
        begunNanos = nowNanos;
    }

    synchronized void add(List<LogEntry> entries, long nanos) {
        writing = false;
        int slot = (int) (writes++ % MAX_WRITES);
        firstIndexes[slot] = entries.get(0).getId().getIndex();
        micros[slot] = (int) Math.min(Integer.MAX_VALUE, nanos / 1_000);
        for (LogEntry entry : entries) {
            bytes += entry.getData() == null ? 0 : entry.getData().remaining();
        }
    }

    /**
     * Returns the duration of the write that made this entry durable, or of the newest write if the entry is not here
     * yet. Empty if the entry is too old.
     */
    public synchronized OptionalLong syncMicros(long index) {
        for (long write = writes - 1; write >= Math.max(0, writes - MAX_WRITES); write--) {
            int slot = (int) (write % MAX_WRITES);
            if (firstIndexes[slot] <= index) {
                return OptionalLong.of(micros[slot]);
            }
        }
        return OptionalLong.empty();
    }

    /** Returns how long the write in progress has taken so far, if that is seconds. */
    public synchronized OptionalLong hangingMicros(long nowNanos) {
        long nanos = nowNanos - begunNanos;
        return writing && nanos >= HANGING_NANOS ? OptionalLong.of(nanos / 1_000) : OptionalLong.empty();
    }

    /** The size of all entries written since the start. */
    public synchronized long bytes() {
        return bytes;
    }
}
