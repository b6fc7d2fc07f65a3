package io.lockstep.node.rpc.port;

import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.access.SecurityEventReporter;
import io.lockstep.node.rpc.admin.AuthService;
import io.lockstep.node.rpc.admin.ClusterService;
import io.lockstep.node.rpc.admin.HealthService;
import io.lockstep.node.rpc.admin.MaintenanceService;
import io.lockstep.node.rpc.admin.SitesService;
import io.lockstep.node.rpc.admin.SnapshotService;
import io.lockstep.node.rpc.batch.NumberedWriteService;
import io.lockstep.node.rpc.kv.AckLevelWriter;
import io.lockstep.node.rpc.kv.KvService;
import io.lockstep.node.rpc.kv.LeaseService;
import io.lockstep.node.rpc.kv.RangeStreamService;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.rpc.kv.RequestValidator;
import io.lockstep.node.rpc.kv.ResponseHeaderFactory;
import io.lockstep.node.rpc.kv.SlowCallLogger;
import io.lockstep.node.rpc.kv.WatchService;
import io.lockstep.node.rpc.kv.WriteCommandFactory;
import io.lockstep.node.rpc.limit.FairExecutor;
import io.lockstep.node.rpc.limit.LargeRequestLimiter;
import io.lockstep.node.rpc.lock.ElectionService;
import io.lockstep.node.rpc.lock.LockService;
import io.lockstep.node.rpc.lock.LockWaitQueue;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.rpc.share.SharesService;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Builds the services of the client port, and collects the definitions of their methods. */
public final class ClientServicesFactory {
    private ClientServicesFactory() {}

    /**
     * Returns the whole API, with the check of its access rule in front of each handler.
     *
     * @param health the health service; the caller must also call its tick method regularly
     */
    public static RpcMethodTable table(NodeServices node, RpcLimits limits, Executor readPool, HealthService health) {
        ResponseHeaderFactory headers = new ResponseHeaderFactory(node);
        Authorization authorization = new Authorization(node);
        RequestValidator validator = new RequestValidator(limits);
        FairExecutor scans = new FairExecutor(
                node.admission()
                        .newBudget(
                                "scans", limits.reads().budgetOf(limits.reads().threads())),
                readPool);
        ReadExecutor reads = new ReadExecutor(node, headers, authorization, scans);
        AckLevelWriter writes = new AckLevelWriter(node, headers, authorization);
        WriteCommandFactory commands = new WriteCommandFactory(validator, node, authorization, writes::grantsInFlight);
        NumberedWriteService numberedWrites = new NumberedWriteService(node, reads, writes, commands);
        LeaseService leases = new LeaseService(commands, writes, reads, headers, authorization, node);
        LockWaitQueue queues = new LockWaitQueue(
                validator,
                writes,
                reads,
                leases,
                new LockWaitQueue.Bounds(
                        node.watches(),
                        authorization,
                        limits.requests().timeout(),
                        new LargeRequestLimiter(node.admission(), "lock_requests")));
        var resources =
                new RangeStreamService.Resources(scans, limits.requests().maxBytes());
        List<RpcDefinition> rpcs = Stream.of(
                        new KvService(commands, reads, writes, node).rpcs(),
                        numberedWrites.rpcs(),
                        new RangeStreamService(validator, reads, node, resources).rpcs(),
                        new WatchService(node, limits, headers, authorization).rpcs(),
                        leases.rpcs(),
                        new LockService(queues).rpcs(),
                        new ElectionService(queues, node.watches(), headers, authorization).rpcs(),
                        new MaintenanceService(node, reads, writes).rpcs(),
                        new SnapshotService(
                                        call -> SnapshotService.openCurrent(call, reads, node.maintenance()),
                                        readPool,
                                        node.admission(),
                                        node.status().etcdVersion())
                                .rpcs(),
                        new ClusterService(node, headers, reads, writes).rpcs(),
                        new AuthService(node, reads, writes).rpcs(),
                        new SitesService(node, reads, writes).rpcs(),
                        new SharesService(node, validator, reads, writes).rpcs(),
                        health.rpcs())
                .flatMap(List::stream)
                .map(numberedWrites::numbering)
                .map(authorization::guard)
                .map(new SecurityEventReporter(node)::observed)
                .map(new SlowCallLogger(authorization, limits.slow(), node.operations())::timed)
                .toList();
        return new RpcMethodTable(rpcs).requireComplete();
    }
}
