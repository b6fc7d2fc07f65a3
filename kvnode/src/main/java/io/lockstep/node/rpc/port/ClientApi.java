package io.lockstep.node.rpc.port;

import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.Rpc;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.ServiceTable;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.admin.AuthService;
import io.lockstep.node.rpc.admin.ClusterService;
import io.lockstep.node.rpc.admin.HealthService;
import io.lockstep.node.rpc.admin.MaintenanceService;
import io.lockstep.node.rpc.admin.SitesService;
import io.lockstep.node.rpc.admin.SnapshotService;
import io.lockstep.node.rpc.batch.BatchService;
import io.lockstep.node.rpc.intake.OpenCalls;
import io.lockstep.node.rpc.kv.AckedWrites;
import io.lockstep.node.rpc.kv.Headers;
import io.lockstep.node.rpc.kv.KvService;
import io.lockstep.node.rpc.kv.LeaseService;
import io.lockstep.node.rpc.kv.RangeStreamService;
import io.lockstep.node.rpc.kv.ReadMetrics;
import io.lockstep.node.rpc.kv.Reads;
import io.lockstep.node.rpc.kv.RequestChecks;
import io.lockstep.node.rpc.kv.SlowCalls;
import io.lockstep.node.rpc.kv.WatchService;
import io.lockstep.node.rpc.kv.WriteCommands;
import io.lockstep.node.rpc.lock.ElectionService;
import io.lockstep.node.rpc.lock.LockService;
import io.lockstep.node.rpc.lock.Queueing;
import io.lockstep.node.rpc.share.SharesService;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Builds the services of the client port, and collects the definitions of their methods. */
public final class ClientApi {
    private ClientApi() {}

    /**
     * Returns the whole API, with the check of its access rule in front of each handler.
     *
     * @param health the health service; the caller must also call its tick method regularly
     */
    public static ServiceTable table(
            NodeServices node, RpcLimits limits, OpenCalls openCalls, Executor readPool, HealthService health) {
        Headers headers = new Headers(node);
        Authorization authorization = new Authorization(node);
        RequestChecks checks = new RequestChecks(limits);
        Reads reads = new Reads(
                node,
                headers,
                authorization,
                new ReadMetrics(node),
                openCalls,
                readPool,
                limits.reads().maxQueueWait());
        AckedWrites writes = new AckedWrites(node, headers, authorization);
        WriteCommands commands = new WriteCommands(checks, node, authorization);
        BatchService batches = new BatchService(node, reads, writes, commands);
        LeaseService leases = new LeaseService(writes, reads, headers, authorization, node);
        Queueing queues = new Queueing(
                checks,
                writes,
                reads,
                leases,
                new Queueing.Bounds(node.watches(), limits.requests().timeout()));
        var resources = new RangeStreamService.Resources(
                readPool, openCalls, limits.calls().maxAnswerBytes());
        List<Rpc> rpcs = Stream.of(
                        new KvService(commands, reads, writes, node).rpcs(),
                        batches.rpcs(),
                        new RangeStreamService(checks, reads, node, resources).rpcs(),
                        new WatchService(node.watches(), headers, authorization).rpcs(),
                        leases.rpcs(),
                        new LockService(queues).rpcs(),
                        new ElectionService(queues, node.watches(), headers).rpcs(),
                        new MaintenanceService(node, reads, writes).rpcs(),
                        new SnapshotService(node.care()::openBackup, readPool).rpcs(),
                        new ClusterService(node, headers, reads, writes).rpcs(),
                        new AuthService(node, reads, writes).rpcs(),
                        new SitesService(node, reads, writes).rpcs(),
                        new SharesService(node, checks, reads, writes).rpcs(),
                        health.rpcs())
                .flatMap(List::stream)
                .map(batches::numbering)
                .map(authorization::guard)
                .map(new SlowCalls(authorization, limits.slow())::timed)
                .toList();
        return new ServiceTable(rpcs).requireComplete();
    }
}
