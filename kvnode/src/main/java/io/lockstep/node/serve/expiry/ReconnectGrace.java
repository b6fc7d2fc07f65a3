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
 * again. It begins when many clients are connecting or waiting in those queues at any member. Its length depends on the
 * evidence:
 *
 * <ul>
 *   <li>Connections alone don't show that anybody wants to renew a lease. A lease then outlives its TTL only by the time
 *       that a holder among those clients would need: 5 s, plus the longest measured wait for each of the two queues.
 *   <li>If holders renew leases whose TTL has passed, renewals are waiting. No lease expires for the next 10 s,
 *       unless the grace period ends sooner. A renewal that arrives shortly before the end of the TTL does not count,
 *       because etcd's C++ client always renews one second before the end.
 * </ul>
 *
 * <p>The grace period continues after the last such evidence, because some clients may have left the queues without
 * having renewed yet, and others may be pausing before a retry. It continues for as long as it has been since the voter's
 * reachability changed, but for at least 1.5 s and at most 10 s.
 *
 * <p>For example, a member stops at second 0, and its clients wait for handshakes until second 4. Until second 8, a lease
 * may then outlive its TTL by 13 s. If one of the clients renews an overdue lease at second 7, no lease expires until second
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

    /** The time for a holder's steps that no queue shows: a refused token, a pause before the retry, and the renewal. */
    private static final long UNSEEN_STEPS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A holder waits for a handshake, and then for a log-in. */
    private static final int QUEUES = 2;

    private int reachableVoters = -1;
    private long changedNanos;
    private boolean active;
    private long sinceNanos;
    private long untilNanos;
    private long renewalsWaitUntilNanos;
    private long longestWaitNanos;

    /** Reports how long a crowd's clients have waited in a queue. Call it before {@link #observe}. */
    void onWait(long waitNanos) {
        longestWaitNanos = Math.max(longestWaitNanos, Math.min(waitNanos, MAX_NANOS));
    }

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
        if (!active) {
            sinceNanos = changedNanos;
            renewalsWaitUntilNanos = nowNanos;
        }
        if (crowdWaits || (active && overdueRenewed)) {
            long waitedNanos = nowNanos - sinceNanos;
            untilNanos = nowNanos + Math.max(MIN_AFTER_CROWD_NANOS, Math.min(waitedNanos, MAX_AFTER_CROWD_NANOS));
        }
        if (overdueRenewed) {
            renewalsWaitUntilNanos = nowNanos + MAX_AFTER_CROWD_NANOS;
        }
        active = (crowdWaits || active) && nowNanos - untilNanos < 0 && nowNanos - changedNanos < MAX_NANOS;
        if (!active) {
            longestWaitNanos = 0;
            return 0;
        }
        boolean renewalsWait = nowNanos - renewalsWaitUntilNanos < 0;
        return renewalsWait ? MAX_NANOS : Math.min(MAX_NANOS, UNSEEN_STEPS_NANOS + QUEUES * longestWaitNanos);
    }
}
