package io.lockstep.node.rpc;

import io.lockstep.node.rpc.auth.LogIns;
import io.lockstep.node.serve.read.ReadBarrier;
import io.lockstep.node.serve.read.Staleness;
import io.lockstep.node.serve.watch.WatchHub;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/**
 * Everything that the client port needs from the rest of the node.
 *
 * @param productVersion Lockstep's own version, as opposed to the etcd version that it reports
 * @param metrics the registry that {@code /metrics} shows
 */
public record NodeServices(
        long clusterId,
        long memberId,
        String productVersion,
        Writes writes,
        Leases leases,
        ReadBarrier readGate,
        Views views,
        Staleness staleness,
        WatchHub watches,
        NodeStatus status,
        Space space,
        MemberCare care,
        Members members,
        Sites sites,
        ShareWaits shareWaits,
        ShareLinks shareLinks,
        LogIns logIns,
        LongAnswers longAnswers,
        PrometheusRegistry metrics) {}
