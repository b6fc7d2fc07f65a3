package io.lockstep.node.serve.expiry;

import java.util.concurrent.TimeUnit;

/**
 * Delays the expiry of leases while many lease holders reconnect at once. This delay is called the <em>grace
 * period</em>.
 *
 * <p><b>Problem.</b> When a member fails, its clients connect to the other members, where they queue for a handshake
 * and a log-in. If there are thousands of clients, the leases of the last ones would expire while they wait in the
 * server's own queues.
 *
 * <p><b>Rule.</b> A grace period is possible only during the two minutes after a voter became unreachable or reachable
 * again. During that time, no lease expires while many clients are connecting or waiting in those queues at any member. The grace
 * period also continues in two other cases:
 *
 * <ul>
 *   <li>The queues have just emptied. Some clients may have left the queues without having renewed yet, and others may
 *       be pausing before a retry. The grace period is therefore extended by the time that has passed since the voter's
 *       reachability changed. This extension is at least 1.5 s and at most 10 s.
 *   <li>Holders are still renewing leases whose TTL has passed, which shows that the grace period is still saving
 *       leases. A renewal that arrives shortly before the end of the TTL does not extend the grace period, because
 *       etcd's C++ client always renews one second before the end.
 * </ul>
 *
 * <p>For example, a member stops at second 0, and its clients wait for handshakes until second 4. The grace period then
 * lasts until second 8. If one of the clients renews an overdue lease at second 7, the grace period lasts until second
 * 14.
 *
 * <p><b>Why leases still expire.</b> Clients alone cannot cause a grace period, because one is possible only after the
 * set of reachable voters has changed. No lease outlives its TTL by more than two minutes.
 *
 * <p>This class is not thread-safe, and the caller passes in the current time.
 */
final class ReconnectGrace {
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final long MIN_AFTER_CROWD_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);
    private static final long MAX_AFTER_CROWD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private int reachableVoters = -1;
    private long changedNanos;
    private boolean active;
    private long sinceNanos;
    private long untilNanos;

    /**
     * Returns how long a lease may outlive its TTL now.
     *
     * @param overdueRenewed whether a lease was renewed after its TTL since the last call
     */
    long observe(int voters, boolean crowdWaits, boolean overdueRenewed, long nowNanos) {
        if (voters != reachableVoters) {
            reachableVoters = voters;
            changedNanos = nowNanos;
        }
        if (crowdWaits || (active && overdueRenewed)) {
            sinceNanos = active ? sinceNanos : changedNanos;
            long waitedNanos = nowNanos - sinceNanos;
            untilNanos = nowNanos + Math.max(MIN_AFTER_CROWD_NANOS, Math.min(waitedNanos, MAX_AFTER_CROWD_NANOS));
        }
        active = (crowdWaits || active) && nowNanos - untilNanos < 0 && nowNanos - changedNanos < MAX_NANOS;
        return active ? MAX_NANOS : 0;
    }
}
