package io.lockstep.node.boot.metrics;

import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.serve.propose.AckAllTracker;
import io.lockstep.node.serve.propose.Proposer;
import io.lockstep.node.serve.propose.Proposer.Total;
import io.lockstep.node.serve.read.ReadGate;
import io.lockstep.node.site.share.SharedPrefixWaiters;

/** Metrics of writes and of ReadIndex rounds, under etcd's names where they mean the same. */
public final class WritePathMetrics {
    private WritePathMetrics() {}

    public static void register(CallbackMetrics metrics, Proposer proposer, AckAllTracker ackTracker, ReadGate gate) {
        metrics.gauge("etcd_server_proposals_pending", "Writes that wait for their result.", proposer::pendingCalls);
        metrics.gauge(
                "lockstep_proposals_pending_limit",
                "The limit of writes that may wait for their result. It drops while writes are slow.",
                proposer::pendingLimit);
        metrics.counter(
                "etcd_server_proposals_failed_total",
                "Writes that ended without a result.",
                () -> proposer.total(Total.FAILED));
        metrics.counter(
                "lockstep_proposals_admitted_total",
                "Writes that were admitted.",
                () -> proposer.total(Total.ADMITTED));
        metrics.counter(
                "lockstep_proposals_refused_total",
                "Writes refused as too many requests.",
                () -> proposer.total(Total.REFUSED));
        metrics.counter(
                "lockstep_accepted_writes_lost_total",
                "Writes acknowledged as accepted that did not happen.",
                () -> proposer.total(Total.ACCEPTED_LOST));
        metrics.counter(
                "lockstep_accepted_writes_refused_total",
                "Writes acknowledged as accepted that every member refused.",
                () -> proposer.total(Total.ACCEPTED_REJECTED));
        metrics.counter(
                "lockstep_accepted_writes_unknown_total",
                "Writes acknowledged as accepted whose outcome this member never learned.",
                () -> proposer.total(Total.ACCEPTED_UNKNOWN));
        metrics.gauge(
                "lockstep_writes_awaiting_members",
                "Writes that are applied here and wait until all members have them.",
                ackTracker::waiting);
        metrics.gauge(
                "lockstep_writes_awaiting_members_bytes",
                "Memory held by the responses to writes that wait for all members.",
                ackTracker::waitingBytes);
        metrics.counter(
                "lockstep_writes_not_awaited_total",
                "Writes that should have waited for all members and were answered at once, as too many waited.",
                ackTracker::notAwaitedTotal);
        metrics.counter("lockstep_read_index_rounds_total", "ReadIndex rounds begun.", gate::roundsTotal);
        metrics.counter(
                "etcd_server_read_indexes_failed_total",
                "ReadIndex rounds that failed and were tried again.",
                gate::roundsFailedTotal);
    }

    public static void register(CallbackMetrics metrics, SharedPrefixWaiters waiters) {
        metrics.gauge(
                "lockstep_writes_awaiting_sites",
                "Writes that are applied here and wait until the other sites have them.",
                () -> waiters.waiting(SharedPrefixWaiters.Kind.WRITE));
        metrics.counter(
                "lockstep_writes_not_awaiting_sites_total",
                "Writes that should have waited for the other sites and were answered at once, as too many waited.",
                waiters::writesNotAwaited);
    }
}
