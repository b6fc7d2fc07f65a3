package io.lockstep.node.serve.expiry;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Measures outages. An <em>outage</em> is a period in which, as far as this member can tell, no client could renew a
 * lease.
 *
 * <p><b>Problem.</b> A renewal needs a leader, and working disks on a majority of the members. If leases kept aging
 * while either was missing, an outage would expire the leases of holders that are still alive. etcd restarts all TTLs
 * whenever a new leader is elected. With that approach, frequent elections would keep the lease of a dead holder alive
 * forever.
 *
 * <p><b>Rule.</b> This member considers the cluster to be working if it knows a leader and one of these conditions is
 * true:
 *
 * <ul>
 *   <li>The member is applying entries.
 *   <li>The member has no entries to apply, and is receiving messages from the leader.
 * </ul>
 *
 * <p>The time between two observations of a working cluster, minus a tolerance, is an outage. A pause of this process
 * therefore counts as an outage too. For example, suppose that the tolerance is 1 s, and that all disks stall for 7 s
 * while a renewal is being written. Each lease is then extended by 6 s.
 *
 * <p>A follower does not know about entries that never reach it, for example when a link drops only large packets. For
 * this reason, the leader notifies the followers when its entries remain pending. The followers then behave as if they
 * had pending entries themselves.
 *
 * <p><b>Why leases still expire.</b> Leases always age during the tolerance, so they age even if every commit is slow.
 * A member that is itself slow or partitioned overestimates outages, and {@link LeaseAgeSync} corrects that error.
 *
 * <p>This class is not thread-safe, and the caller passes in the current time.
 */
final class OutageDetector {
    /** A commit may take this long on a slow disk that works. */
    private static final long SLOW_COMMIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The start and the end of an outage are each seen up to one tick late. */
    private static final long TWO_TICKS_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * The time that a holder gets to retry its renewal. It is less than 2 s, because the lease of a dead holder may
     * expire at most 2 s late.
     */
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

    /**
     * Returns the outage that was not reported yet. It may have begun before the previous call.
     *
     * @param pendingAtLeader whether another member has just reported {@link #leadsWithoutProgress}
     */
    long observe(LogProgress progress, boolean pendingAtLeader, long nowNanos) {
        long toleranceNanos = progress.hasLeader() ? toleranceWithLeaderNanos : toleranceWithoutLeaderNanos;
        long outageNanos = Math.max(0, nowNanos - workedNanos - toleranceNanos - reportedNanos);
        reportedNanos += outageNanos;
        if (reportedNanos > 0) {
            graceUntilNanos = nowNanos + GRACE_NANOS;
        }
        if (works(progress, pendingAtLeader)) {
            workedNanos = nowNanos;
            reportedNanos = 0;
        }
        last = progress;
        return outageNanos;
    }

    /** Whether this member leads, and its entries have been pending for so long that an outage may have begun. */
    boolean leadsWithoutProgress(long nowNanos) {
        return last.leadership().self() && nowNanos - workedNanos >= TWO_TICKS_NANOS;
    }

    private boolean works(LogProgress progress, boolean pendingAtLeader) {
        boolean applies = progress.appliedIndex() != last.appliedIndex();
        boolean hearsLeader = progress.leadership().self() || progress.heardNanos() != last.heardNanos();
        boolean pending = progress.hasUnappliedEntries()
                || (pendingAtLeader && !progress.leadership().self());
        return progress.hasLeader() && (applies || (hearsLeader && !pending));
    }

    /**
     * Returns how long a lease may currently outlive its TTL. The result is 0, except during an outage, just after an
     * outage, and while an outage may have begun. Without this grace period, a holder that renews one second before the
     * end of the TTL would lose its lease during the tolerance. Several grace periods do not add up.
     */
    long graceNanos(long nowNanos) {
        return nowNanos - graceUntilNanos < 0 || leadsWithoutProgress(nowNanos) ? GRACE_NANOS : 0;
    }
}
