package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.version.Version;
import io.lockstep.node.boot.metrics.CertificateMetrics;
import io.lockstep.node.boot.metrics.MemberMetrics;
import io.lockstep.node.boot.metrics.ProcessCollector;
import io.lockstep.node.boot.metrics.RefusalMetrics;
import io.lockstep.node.boot.metrics.WatchMetrics;
import io.lockstep.node.boot.metrics.WritePathMetrics;
import io.lockstep.node.boot.ports.ListenAddresses;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.rpc.audit.SecurityLog;
import io.lockstep.node.rpc.auth.PermissionMonitor;
import io.lockstep.node.rpc.limit.LargeResponseSpooler;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.rpc.port.ClientPort;
import io.lockstep.node.serve.members.MemberAttributesPublisher;
import io.lockstep.node.serve.members.PeerUrlPublisher;
import io.lockstep.node.serve.members.RaftNodeStatus;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The last stage of a node's start: opens the client port with its services, and publishes the port's URLs. */
final class ClientPortStage {
    final ClientPort port;

    /** Completes when the port may take calls. */
    final CompletableFuture<Void> caughtUp;

    /** Completes when this member has applied its own entry of the member list, which needs a majority. */
    final CompletableFuture<Void> published;

    ClientPortStage(
            StartupContext context,
            StorageStage storage,
            ReplicationStage replication,
            BackgroundTasksStage background,
            CompletableFuture<Void> caughtUp)
            throws IOException {
        this.caughtUp = caughtUp;
        NodeConfig config = context.config();
        CloseableStack parts = context.parts();
        registerMetrics(context, storage, replication);
        LargeResponseSpooler spooler = parts.opened(new LargeResponseSpooler(
                DataDirEntry.ANSWERS.in(storage.directory),
                LargeResponseSpooler.Limits.defaults(2 * storage.disks.ofState().minFreeBytes()),
                context.admission()));
        port = parts.opened(ClientPort.start(
                ComponentConfigs.clientPort(config),
                replication.clientLoops,
                services(context, storage, replication, background, spooler)));
        replication.group.removal().thenRunAsync(port::beginClosing);
        parts.opened(replication.shareWaiters); // closes before the port, which would wait for the waiting calls
        MemberAttributesPublisher publisher = parts.opened(MemberAttributesPublisher.start(
                config,
                storage.identity.memberId(),
                new ListenAddresses(config).advertised(port.addresses()),
                replication.proposer,
                background.scheduler.thread()));
        published = publisher.published();
        PeerUrlPublisher peerUrls = new PeerUrlPublisher(config, storage.identity.memberId(), storage::level);
        published.thenRun(() -> peerUrls.publish(replication.proposer, background.scheduler.thread()));
        if (storage.isOfNewCluster) {
            WritePathWarmUp warmUp = new WritePathWarmUp(replication.proposer::propose, storage.state::revision);
            published.thenRun(() -> warmUp.run(Integer.getInteger(WritePathWarmUp.PROPERTY, 0)));
        }
    }

    private NodeServices services(
            StartupContext context,
            StorageStage storage,
            ReplicationStage replication,
            BackgroundTasksStage background,
            LargeResponseSpooler spooler) {
        ReadViewProvider views = storage.state::acquireView;
        return new NodeServices(
                storage.identity.clusterId(),
                storage.identity.memberId(),
                Version.TEXT,
                replication.submitter,
                storage.leaseClock,
                replication.keepAlives,
                ComponentConfigs.minLeaseTtlSeconds(context.config().electionTimeout()),
                replication.gate,
                replication.decorators.wrap(views, FaultInjectionDecorator::views),
                replication.decorators.<StalenessProvider>wrap(
                        replication.boundRefresher, FaultInjectionDecorator::staleness),
                storage.watches,
                new RaftNodeStatus(
                        replication.member,
                        new RaftNodeStatus.Observers(replication.leadership, replication.groupHandle),
                        caughtUp,
                        ComponentConfigs.etcdVersion(context.config())),
                background.maintenanceTasks.space,
                background.maintenance,
                background.members,
                background.sites,
                replication.shareWaiters,
                background.shares,
                storage.authentication,
                new PermissionMonitor(views),
                new SecurityLog(),
                spooler,
                context.admission(),
                storage.events.operations(),
                context.metrics());
    }

    private static void registerMetrics(StartupContext context, StorageStage storage, ReplicationStage replication) {
        PrometheusRegistry registry = context.metrics();
        CallbackMetrics metrics = new CallbackMetrics(registry);
        WritePathMetrics.register(metrics, replication.proposer, replication.ackTracker, replication.gate);
        WritePathMetrics.register(metrics, replication.shareWaiters);
        MemberMetrics.registerLeases(
                metrics, storage.leaseClock, replication.expirer, replication.leaseAges.extender());
        WatchMetrics.register(metrics, storage.watches);
        metrics.counter(
                "lockstep_client_connections_refused_total",
                "Connections of clients that were closed at once, for lack of file descriptors or heap.",
                replication.clientLoops::refusedConnections);
        RefusalMetrics.register(registry, context.admission());
        CertificateMetrics.register(registry, context.config());
        registry.register(new ProcessCollector());
    }
}
