package io.lockstep.node.serve.propose;

import io.lockstep.node.serve.propose.ProposalBatch.InFlight;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Limits the log entries that are in flight, which means handed to the log but not yet committed.
 *
 * <p><b>Problem.</b> An entry that is in flight cannot be withdrawn. If too much is in flight and the log is slow,
 * callers wait for seconds, although the queue could have refused their commands. On a slow link, too much data in
 * flight also delays heartbeats until another leader is elected. If too little is in flight, the log is idle between
 * entries. In addition, even the smallest entry costs every member an fsync and an exchange of messages.
 *
 * <p><b>Limit on bytes.</b> A <em>round</em> is the time from sending an entry until its commit. The <em>base
 * round</em> is the round of an entry that waits for no other entry ({@link BaseRoundTime}). Long-distance links and
 * slow disks make the base round long, but that does not indicate congestion. The window therefore allows as many bytes
 * in flight as the log commits in two base rounds plus 200 ms. This keeps a fast log busy at any distance, and keeps
 * entries from waiting long in a slow log.
 *
 * <p>Every entry provides a measurement of the commit rate. During the entry's round, the log has committed all bytes
 * that were in flight when the entry was sent.
 *
 * <p><b>Limit on entries.</b> If rounds are short, two entries may be in flight, and the second must be at least half
 * as large as the first. If the queued commands are smaller than that together, they wait until the first entry is
 * committed, and then share the next entry. That wait would be too long if the members are far apart. So if the base
 * round is 6 ms or longer, the window allows one entry of any size for every 2 ms of the base round.
 *
 * <p><b>CPU shortage.</b> Waiting for CPU time also makes rounds longer, and sending more entries would need even more
 * CPU time. While CPU time is short, small commands therefore wait until the entry in flight is committed, no matter
 * how long its round takes.
 *
 * <p><b>Example.</b> Suppose that the log commits 10 MiB/s, and that a round takes 1 ms. Then 2 MiB may be in flight,
 * in entries of up to 512 KiB. While an entry of 16 KiB is in flight, the next entry is sent as soon as 8 KiB are
 * queued, or when the first entry is committed. If a round takes 40 ms instead, 2.8 MiB and 20 entries may be in
 * flight, and each command is sent at once.
 */
final class SendWindow {
    /** The smallest window. The measured rate says little at light load, or if a slow disk writes in large batches. */
    static final int MIN_BYTES = 256 << 10;

    static final int MAX_BYTES = 8 << 20;

    /** The size of the window until a commit rate has been measured. */
    static final int FIRST_BYTES = 1 << 20;

    /** How long entries in flight may wait behind each other: a fifth of the default election timeout. */
    private static final long QUEUEING_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * The window is at most this multiple of the bytes that were in flight, because even a low-bandwidth link may
     * deliver a short burst quickly.
     */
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

    /**
     * Like {@link #opensFrom}, but while an entry is in flight, another entry is sent only if it has at least 64 KiB.
     */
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
