package io.lockstep.node.rpc.node;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.rpc.audit.SecurityLog;
import io.lockstep.node.rpc.auth.AuthenticationMethods;
import io.lockstep.node.rpc.auth.PermissionMonitor;
import io.lockstep.node.rpc.limit.LargeResponseSpooler;
import io.lockstep.node.serve.expiry.KeepAliveBatcher;
import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.serve.members.MembershipChanges;
import io.lockstep.node.serve.members.NodeStatus;
import io.lockstep.node.serve.propose.CommandSubmitter;
import io.lockstep.node.serve.read.ReadBarrier;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.serve.upkeep.SpaceGuard;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.site.SiteCoordinator;
import io.lockstep.node.site.share.ShareLinkReporter;
import io.lockstep.node.site.share.SharedPrefixWaiters;
import io.lockstep.node.state.mvcc.OperationCounters;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/**
 * Everything that the client port needs from the rest of the node.
 *
 * @param productVersion Lockstep's own version, as opposed to the etcd version that it reports
 * @param minLeaseTtlSeconds a grant with a shorter TTL is raised to this one
 * @param metrics the registry that {@code /metrics} shows
 */
public record NodeServices(
        long clusterId,
        long memberId,
        String productVersion,
        CommandSubmitter submitter,
        LeaseClock leases,
        KeepAliveBatcher keepAlives,
        long minLeaseTtlSeconds,
        ReadBarrier readGate,
        ReadViewProvider views,
        StalenessProvider staleness,
        WatchHub watches,
        NodeStatus status,
        SpaceGuard quota,
        MemberMaintenance maintenance,
        MembershipChanges members,
        SiteCoordinator sites,
        SharedPrefixWaiters shareWaiters,
        ShareLinkReporter shareLinks,
        AuthenticationMethods authentication,
        PermissionMonitor permissionMonitor,
        SecurityLog securityLog,
        LargeResponseSpooler spooler,
        AdmissionControl admission,
        OperationCounters operations,
        PrometheusRegistry metrics) {}
