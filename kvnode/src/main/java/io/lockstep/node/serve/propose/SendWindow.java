package io.lockstep.node.serve.propose;

import io.lockstep.node.serve.propose.ProposalBatch.InFlight;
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
 * <p><b>Bytes.</b> A round is the time from sending an entry to its commit. Far links and slow disks make even a lone
 * entry's round long ({@link BaseRoundTime}), which is no sign of congestion. So the window holds as many bytes as the
 * log commits in two base rounds plus 200 ms. Each entry measures that rate: during its round, the log has committed
 * what was in flight when it was sent. So a fast log is kept busy at any distance, and no entry waits long in a slow one.
 *
 * <p><b>Entries.</b> If rounds are short, two entries may be
 * in flight, and the second must be at least half as large as the first. Otherwise its commands wait for the round to
 * end and share the next entry. That wait is too long if members are far apart. So if the base round takes 6 ms or
 * more, one entry of any size is allowed for each 2 ms of it.
 *
 * <p><b>Little CPU.</b> Waiting for CPU time lengthens rounds too, and more entries would need more of it. So small commands
 * then wait for the entry in flight, however long its round is.
 *
 * <p><b>Example.</b> A log commits 10 MiB/s, and a round takes 1 ms. Then 2 MiB may be in flight, in entries of up to
 * 512 KiB. While an entry of 16 KiB is in flight, the next is sent as soon as 8 KiB are queued, or when the first is
 * committed. If a round takes 40 ms, 2.8 MiB and 20 entries may be in flight, and each command is sent at once.
 */
final class SendWindow {
    /** The smallest window. The measured rate says little at light load, or if a slow disk writes in large batches. */
    static final int MIN_BYTES = 256 << 10;

    static final int MAX_BYTES = 8 << 20;

    /** The size of the window until a commit rate has been measured. */
    static final int FIRST_BYTES = 1 << 20;

    /** How long entries in flight may wait behind each other: a fifth of the default election timeout. */
    private static final long QUEUEING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The window is at most this multiple of what was in flight, because a thin link may pass a short burst quickly. */
    private static final int MAX_GROWTH = 8;

    /** A probe is small, so that it measures the delay and not the bandwidth. */
    private static final int PROBE_BYTES = 16 << 10;

    /** The minimum duration of a sample. The highest recent sample sets the window, so a brief slowdown does not shrink it. */
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int SAMPLES = 4;

    /** How many entries may be in flight where rounds are short. */
    static final int MIN_ENTRIES = 2;

    static final long CLOSED = Long.MAX_VALUE;

    /** The base round, divided by this time, gives the number of entries that may be in flight. */
    static final long NANOS_PER_ENTRY = TimeUnit.MILLISECONDS.toNanos(2);

    private final int maxEntries;
    private int entries;
    private long bytes;
    private long maxBytes = FIRST_BYTES;

    private final BaseRoundTime baseRound = new BaseRoundTime();

    /** A ring of the latest samples. Each is the largest window that an entry has measured during it. */
    private final long[] samples = new long[SAMPLES];

    private int sample;
    private long sampledSinceNanos;

    SendWindow(int maxEntries, long nowNanos) {
        this.maxEntries = maxEntries;
        this.sampledSinceNanos = nowNanos;
    }

    /**
     * How many bytes must be queued for an entry to be sent now: 0 if any size will do, {@link #CLOSED} if the window
     * is full. A single entry may be larger than the window.
     */
    long opensFrom() {
        long allowed = Math.min(maxEntries, Math.max(MIN_ENTRIES, baseRound.nanos() / NANOS_PER_ENTRY));
        if (entries >= allowed || bytes >= maxBytes || (entries > 0 && baseRound.isProbeDue())) {
            return CLOSED;
        }
        return allowed > MIN_ENTRIES ? 0 : bytes / 2;
    }

    /** Like {@link #opensFrom}, but only an entry of 64 KiB or more follows one that is in flight. */
    long opensFromIfShortOfCpu() {
        return Math.max(opensFrom(), entries == 0 ? 0 : MIN_BYTES / 4);
    }

    /** The maximum entry size: a quarter of the window, because the log would idle between entries that fill it. */
    int entryBytes() {
        return baseRound.isProbeDue() ? PROBE_BYTES : (int) (maxBytes / 4);
    }

    /** How long a round may take without congestion: two base rounds, since an entry may have just missed an fsync. */
    long delayNanos() {
        return 2 * baseRound.nanos();
    }

    /** Returns the bytes in flight, including this entry. */
    long sent(int entryBytes) {
        baseRound.sent();
        entries++;
        bytes += entryBytes;
        return bytes;
    }

    void committed(InFlight entry, long nowNanos) {
        baseRound.committed(nowNanos - entry.sentNanos(), nowNanos);
        done(entry, nowNanos);
    }

    /** Records that an entry is no longer in flight, and resizes the window. */
    void done(InFlight entry, long nowNanos) {
        entries--;
        bytes -= entry.bytes();
        long measured = measure(entry.windowBytes(), Math.max(1, nowNanos - entry.sentNanos()));
        samples[sample] = Math.max(samples[sample], measured);
        maxBytes = Math.max(maxBytes, measured);
        if (nowNanos - sampledSinceNanos >= Math.max(SAMPLE_NANOS, baseRound.nanos())) {
            maxBytes = Math.max(MIN_BYTES, Arrays.stream(samples).max().orElse(0));
            sample = (sample + 1) % SAMPLES;
            samples[sample] = 0;
            sampledSinceNanos = nowNanos;
        }
    }

    /** Returns the window for a log that has committed these bytes in this time. */
    private long measure(long committedBytes, long roundNanos) {
        long targetNanos = delayNanos() + QUEUEING_NANOS;
        double growth = Math.min(MAX_GROWTH, (double) targetNanos / roundNanos);
        // Long rounds make a window grow slowly, so light load alone shrinks it less.
        long kept = growth < 1 ? 0 : Math.min(maxBytes, MIN_BYTES * (targetNanos / QUEUEING_NANOS));
        return Math.max(kept, (long) Math.min(MAX_BYTES, committedBytes * growth));
    }
}
