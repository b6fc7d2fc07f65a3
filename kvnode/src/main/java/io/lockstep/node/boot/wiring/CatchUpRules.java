package io.lockstep.node.boot.wiring;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Decides how long a starting member that lags may keep its clients away. It may while it has a leader and makes
 * progress. Otherwise it must serve, because stale reads need neither. A new member has nothing to serve, so its
 * timeouts begin only when its first snapshot is installed.
 *
 * <p>Progress is a smaller lag than ever, or more bytes of a snapshot. A download may restart, as after an election, but one
 * that fails again and again is no progress. This class has no clock or I/O.
 */
final class CatchUpRules {
    static final long UNKNOWN_LAG = Long.MAX_VALUE;

    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long a leader may take to prepare a snapshot, or to send one chunk of it. */
    private static final long SNAPSHOT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A snapshot is verified and installed without visible progress, at 20 MB/s or more. */
    private static final long INSTALL_NANOS_PER_BYTE = 50;

    /** A member that needs more snapshots in a row does not gain on the leader. */
    private static final int MAX_SNAPSHOTS = 3;

    enum Contact {
        NOBODY,
        PEER,
        LEADER
    }

    /**
     * @param lag the number of committed entries that the member has not applied
     * @param snapshotBytes the size of its unfinished download
     * @param isEmpty whether it has joined and has no data yet, so that stale reads are of no use
     */
    record Sample(Contact contact, long lag, long snapshotBytes, boolean isEmpty) {}

    private final long connectNanos;
    private final long electNanos;
    private long leaderNanos;
    private long progressNanos;
    private long lag = UNKNOWN_LAG;
    private long snapshotBytes;
    private int snapshots;

    /** @param connectTimeout how long it may take to reach a peer that runs */
    CatchUpRules(Duration connectTimeout, Duration electionTimeout, long nowNanos) {
        this.connectNanos = connectTimeout.toNanos();
        this.electNanos = connectNanos + 2 * electionTimeout.toNanos();
        this.leaderNanos = nowNanos;
        this.progressNanos = nowNanos;
    }

    /** @param extensionNanos how much longer each timeout is, for lack of CPU time */
    boolean keepsWaiting(Sample sample, long nowNanos, long extensionNanos) {
        if (sample.contact == Contact.LEADER || sample.isEmpty) {
            leaderNanos = nowNanos;
        }
        if (recordProgress(sample) || sample.isEmpty) {
            progressNanos = nowNanos;
        }
        long forLeader = sample.contact == Contact.NOBODY ? connectNanos : electNanos;
        long forProgress = snapshotBytes > 0 ? SNAPSHOT_NANOS + snapshotBytes * INSTALL_NANOS_PER_BYTE : LOG_NANOS;
        return nowNanos - leaderNanos <= forLeader + extensionNanos
                && nowNanos - progressNanos <= Math.max(forProgress, electNanos) + extensionNanos;
    }

    private boolean recordProgress(Sample sample) {
        if (sample.snapshotBytes > 0 && sample.snapshotBytes < snapshotBytes / 2) {
            snapshots++;
            snapshotBytes = 0;
        }
        if (sample.snapshotBytes > snapshotBytes && snapshots < MAX_SNAPSHOTS) {
            snapshotBytes = sample.snapshotBytes;
            lag = sample.lag == UNKNOWN_LAG ? lag : sample.lag; // it grows during a download
            return true;
        }
        if (sample.lag >= lag) {
            return false;
        }
        if (snapshotBytes > 0 && sample.snapshotBytes == 0) {
            snapshots++;
            snapshotBytes = 0;
        }
        lag = sample.lag;
        return true;
    }
}
