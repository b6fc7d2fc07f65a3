package io.lockstep.node.serve.propose;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Limits the entries in flight: those handed to the log and not yet committed.
 *
 * <p><b>Problem.</b> An entry in flight can't be withdrawn. With too much in flight, a slow log makes callers wait for
 * seconds when the queue could have refused them, and on a slow link heartbeats are delayed until another leader is
 * elected. With too little, the log is idle between entries. And each entry, however small, costs every member an fsync
 * and a round of messages.
 *
 * <p><b>Bytes.</b> The window holds as many bytes as the log has recently committed per 200 ms. If entries are
 * committed sooner than that, the window grows; if they take longer, it shrinks. So a fast log is kept busy, and no
 * entry waits long in a slow one.
 *
 * <p><b>Entries.</b> A round is the time from sending an entry to its commit. If rounds are short, two entries may be
 * in flight, and the second must be at least half as large as the first. Otherwise its commands wait for the round to
 * end and share the next entry. That wait is too long if members are far apart. So if the shortest round takes 6 ms or
 * more, one entry of any size is allowed for each 2 ms of it.
 *
 * <p><b>Example.</b> A log commits 10 MiB/s, and a round takes 1 ms. Then 2 MiB may be in flight, in entries of up to
 * 512 KiB. While an entry of 16 KiB is in flight, the next is sent as soon as 8 KiB are queued, or when the first is
 * committed. If a round takes 40 ms, up to 20 entries are in flight, and each command is sent at once.
 */
final class SendWindow {
    /** The smallest window. The measured rate says little at light load, or if a slow disk writes in large batches. */
    static final int MIN_BYTES = 256 << 10;

    static final int MAX_BYTES = 8 << 20;

    /** The size of the window until a commit rate has been measured. */
    static final int FIRST_BYTES = 1 << 20;

    /** Entries in flight should be committed within this time: a fifth of the default election timeout. */
    static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * The minimum duration of a sample of the commit rate. The highest recent sample sets the window, so a brief
     * slowdown does not shrink it.
     */
    static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    static final int SAMPLES = 4;

    /** How many entries may be in flight where rounds are short. */
    static final int MIN_ENTRIES = 2;

    static final long CLOSED = Long.MAX_VALUE;

    /** The shortest round, divided by this time, gives the number of entries that may be in flight. */
    static final long NANOS_PER_ENTRY = TimeUnit.MILLISECONDS.toNanos(2);

    private final int maxEntries;
    private int entries;
    private long bytes;
    private long maxBytes = FIRST_BYTES;

    /**
     * The shortest send-to-commit time in this term; 0 if none is known yet. The minimum is used because CPU contention
     * lengthens rounds under load.
     */
    private long shortestRoundNanos;

    /** A ring of the latest rate samples, in bytes committed per {@link #ROUND_NANOS}. */
    private final long[] rounds = new long[SAMPLES];

    private int sample;
    private long sampledSinceNanos;
    private long sampledBytes;

    SendWindow(int maxEntries, long nowNanos) {
        this.maxEntries = maxEntries;
        this.sampledSinceNanos = nowNanos;
    }

    /**
     * How many bytes must be queued for an entry to be sent now: 0 if any size will do, {@link #CLOSED} if the window
     * is full. A single entry may be larger than the window.
     */
    long opensFrom() {
        long allowed = Math.min(maxEntries, Math.max(MIN_ENTRIES, shortestRoundNanos / NANOS_PER_ENTRY));
        if (entries >= allowed || bytes >= maxBytes) {
            return CLOSED;
        }
        return allowed > MIN_ENTRIES ? 0 : bytes / 2;
    }

    /** The maximum entry size: a quarter of the window, because the log would idle between entries that fill it. */
    int entryBytes() {
        return (int) (maxBytes / 4);
    }

    void sent(int entryBytes) {
        entries++;
        bytes += entryBytes;
    }

    /** Records how long an entry took from being sent to being committed. */
    void round(long nanos) {
        shortestRoundNanos = shortestRoundNanos == 0 ? nanos : Math.min(shortestRoundNanos, nanos);
    }

    /** Records that an entry is no longer in flight, and resizes the window when a rate sample is complete. */
    void done(int entryBytes, long nowNanos) {
        entries--;
        bytes -= entryBytes;
        sampledBytes += entryBytes;
        long nanos = nowNanos - sampledSinceNanos;
        if (nanos >= SAMPLE_NANOS) {
            rounds[sample] = (long) ((double) sampledBytes * ROUND_NANOS / nanos);
            sample = (sample + 1) % SAMPLES;
            maxBytes = Math.max(
                    MIN_BYTES, Math.min(MAX_BYTES, Arrays.stream(rounds).max().orElse(0)));
            sampledSinceNanos = nowNanos;
            sampledBytes = 0;
        }
    }
}
