package io.lockstep.node.serve.expiry;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Measures outages: the time in which, as far as this member can tell, nobody could renew a lease.
 *
 * <p><b>Problem.</b> A renewal needs a leader and the disks of a majority. If time without them counted, an outage would
 * end the leases of live holders. If each new leader restarted the TTLs, as in etcd, frequent elections would keep a dead
 * holder's lease forever.
 *
 * <p><b>Rule.</b> The cluster works while this member knows a leader, and either applies entries, or has none to apply
 * and hears the leader. The time between two such observations is an outage, less a tolerance. So a paused process has
 * an outage too. For example, if all disks stop for 7 s while a renewal is written, each lease is extended by 6 s.
 *
 * <p><b>Why leases still end.</b> The tolerance always counts, so they age even if every commit is slow. A member that
 * is itself slow or partitioned measures too much, which {@link LeaseAgeSync} corrects.
 *
 * <p>Not thread-safe; the caller passes in the time.
 */
final class OutageDetector {
    /** A commit may take this long on a slow disk that works. */
    private static final long SLOW_COMMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The start and the end of an outage are each seen up to one tick late. */
    private static final long TWO_TICKS_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Time for a holder to retry. It is below 2 s, the most by which a dead holder's lease may be late. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private final long toleranceWithoutLeaderNanos;
    private final long toleranceWithLeaderNanos;

    private LogProgress last = LogProgress.NONE;
    private long workedNanos;

    /** How much of the time since {@link #workedNanos} was reported as an outage. */
    private long reportedNanos;

    private long graceUntilNanos;

    OutageDetector(Duration heartbeatInterval, long nowNanos) {
        this.toleranceWithoutLeaderNanos = heartbeatInterval.toNanos() + TWO_TICKS_NANOS;
        this.toleranceWithLeaderNanos = Math.max(SLOW_COMMIT_NANOS, 2 * toleranceWithoutLeaderNanos);
        this.workedNanos = nowNanos;
        this.graceUntilNanos = nowNanos;
    }

    /** Returns the outage that was not reported yet. It may have begun before the previous call. */
    long observe(LogProgress progress, long nowNanos) {
        long toleranceNanos = progress.hasLeader() ? toleranceWithLeaderNanos : toleranceWithoutLeaderNanos;
        long outageNanos = Math.max(0, nowNanos - workedNanos - toleranceNanos - reportedNanos);
        reportedNanos += outageNanos;
        if (reportedNanos > 0) {
            graceUntilNanos = nowNanos + GRACE_NANOS;
        }
        if (works(progress)) {
            workedNanos = nowNanos;
            reportedNanos = 0;
        }
        last = progress;
        return outageNanos;
    }

    private boolean works(LogProgress progress) {
        boolean applies = progress.appliedIndex() != last.appliedIndex();
        boolean hearsLeader = progress.leadership().self() || progress.heardNanos() != last.heardNanos();
        return progress.hasLeader() && (applies || (hearsLeader && !progress.hasUnappliedEntries()));
    }

    /** How long a lease may outlive its TTL now: 0, except during an outage and just after it. Graces do not add up. */
    long graceNanos(long nowNanos) {
        return nowNanos - graceUntilNanos < 0 ? GRACE_NANOS : 0;
    }
}
