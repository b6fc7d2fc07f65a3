package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.rpc.LeaseRenewer;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.serve.expiry.KeepAliveBatcher;
import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.serve.expiry.LeaseExpirer;
import io.lockstep.node.serve.expiry.LeaseExtender;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Lets the client port renew leases and look up their remaining time. */
record LeaseRenewerAdapter(LeaseClock clock, KeepAliveBatcher keepAlives, long minTtlSeconds) implements LeaseRenewer {
    /** The minimum TTL, as in etcd: one and a half election timeouts, rounded up to whole seconds. */
    static long minTtlSeconds(Duration electionTimeout) {
        return (electionTimeout.multipliedBy(3).dividedBy(2).toMillis() + 999) / 1000;
    }

    @Override
    public CompletableFuture<Long> renew(long lease, ClientId client) {
        return keepAlives.renew(lease, client);
    }

    @Override
    public int leaseCount() {
        return clock.leases();
    }

    @Override
    public OptionalLong remainingNanos(long lease) {
        return clock.remainingNanos(lease);
    }

    @Override
    public void sortByEnd(long[] leases) {
        clock.sortByEnd(leases);
    }

    static void register(CallbackMetrics metrics, LeaseClock clock, LeaseExpirer expirer, LeaseExtender extender) {
        metrics.gauge("lockstep_leases", "Leases that are granted.", clock::leases);
        metrics.counter(
                "etcd_server_lease_expired_total",
                "Leases that this member has ended as the leader.",
                expirer::expiredTotal);
        metrics.counter(
                "lockstep_lease_outages_total",
                "Times that leases did not age, because this member saw no working leader.",
                extender::outagesTotal);
        metrics.counter(
                "lockstep_lease_crowd_graces_total",
                "Times that no lease expired, because a crowd of clients waited for handshakes or log-ins.",
                extender::crowdGracesTotal);
    }
}
