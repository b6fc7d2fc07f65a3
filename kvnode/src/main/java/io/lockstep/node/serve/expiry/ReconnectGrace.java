package io.lockstep.node.serve.expiry;

import java.util.concurrent.TimeUnit;

/**
 * Holds back the expiry of leases while a crowd of holders reconnects.
 *
 * <p><b>Problem.</b> When a member is lost, its clients move to the others, and wait their turn for a handshake and a
 * log-in. With thousands of them, the last would lose their leases in our own queues.
 *
 * <p><b>Rule.</b> For two minutes after a voter was lost or came back, no lease expires while a crowd waits in those
 * queues at any member. No queue shows the clients that have passed it and still have to renew, or that pause before a
 * retry. So the grace continues for as long again as it has been since that change of the voters, within limits. It also
 * continues while holders renew leases whose TTL has passed, because only the grace has saved those. Renewals that are
 * merely late are no evidence: etcd's C++ client always renews one second before the end.
 *
 * <p>For example, a member stops, and its clients wait for handshakes until second 4. The grace then lasts until second 8.
 * If one of them renews an overdue lease in second 7, it lasts until second 14.
 *
 * <p><b>Why leases still end.</b> No client can begin the two minutes, and no lease outlives its TTL by more than that.
 *
 * <p>Not thread-safe; the caller passes in the time.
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
