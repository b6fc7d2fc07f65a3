package io.lockstep.node.rpc;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.rpc.auth.AuthenticationMethods;
import io.lockstep.node.rpc.limit.LargeResponseSpooler;
import io.lockstep.node.serve.read.ReadBarrier;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.state.mvcc.OperationCounters;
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
        CommandSubmitter submitter,
        LeaseRenewer leases,
        ReadBarrier readGate,
        ReadViewProvider views,
        StalenessProvider staleness,
        WatchHub watches,
        NodeStatus status,
        DiskQuota quota,
        MemberMaintenance maintenance,
        MembershipChangeSupport members,
        SiteRoleOperations sites,
        SharedPrefixWaiters shareWaiters,
        ShareLinkReporter shareLinks,
        AuthenticationMethods authentication,
        PermissionMonitor permissionMonitor,
        SecurityLog securityLog,
        LargeResponseSpooler spooler,
        AdmissionControl admission,
        OperationCounters operations,
        PrometheusRegistry metrics) {}
