package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.layout.DataEntry;
import io.lockstep.node.base.version.Version;
import io.lockstep.node.boot.metrics.CertificateMetrics;
import io.lockstep.node.boot.metrics.ProcessCollector;
import io.lockstep.node.boot.metrics.WatchMetrics;
import io.lockstep.node.boot.metrics.WritePathMetrics;
import io.lockstep.node.boot.ports.Listeners;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.rpc.LiveMetrics;
import io.lockstep.node.rpc.LongAnswers;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.Views;
import io.lockstep.node.rpc.port.ClientPort;
import io.lockstep.node.serve.members.MemberPublisher;
import io.lockstep.node.serve.read.Staleness;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;

/** The last stage of a node's start: opens the client port with its services, and publishes the port's URLs. */
final class ClientSide {
    final ClientPort port;

    ClientSide(NodeSetup setup, NodeStorage storage, NodeReplication replication, NodeBackground background)
            throws IOException {
        NodeConfig config = setup.config();
        OpenParts parts = setup.parts();
        registerMetrics(setup, storage, replication);
        LongAnswers longAnswers = parts.opened(new LongAnswers(
                DataEntry.ANSWERS.in(storage.directory),
                LongAnswers.Limits.defaults(2 * background.upkeep.space.minFreeBytes())));
        port = parts.opened(ClientPort.start(
                PartConfigs.clientPort(config),
                replication.clientLoops,
                services(setup, storage, replication, background, longAnswers)));
        parts.opened(replication.shareWaits); // closes before the port, which would wait for the waiting calls
        parts.opened(MemberPublisher.start(
                config,
                storage.identity.memberId(),
                new Listeners(config).advertised(port.addresses()),
                replication.proposer,
                background.clock.thread()));
    }

    private static NodeServices services(
            NodeSetup setup,
            NodeStorage storage,
            NodeReplication replication,
            NodeBackground background,
            LongAnswers longAnswers) {
        Views views = storage.state::acquireView;
        return new NodeServices(
                storage.identity.clusterId(),
                storage.identity.memberId(),
                Version.TEXT,
                replication.writes,
                replication.leases,
                replication.gate,
                replication.decorators.wrap(views, Decorator::views),
                replication.decorators.<Staleness>wrap(replication.probe, Decorator::staleness),
                storage.watches,
                new GroupStatus(storage, replication),
                background.upkeep.space,
                background.maintenance,
                background.members,
                background.sites,
                replication.shareWaits,
                background.shares,
                storage.logIns,
                longAnswers,
                setup.metrics());
    }

    private static void registerMetrics(NodeSetup setup, NodeStorage storage, NodeReplication replication) {
        PrometheusRegistry registry = setup.metrics();
        LiveMetrics metrics = new LiveMetrics(registry);
        WritePathMetrics.register(metrics, replication.proposer, replication.elsewhere, replication.gate);
        WritePathMetrics.register(metrics, replication.shareWaits);
        NodeLeases.register(metrics, storage.leaseClock, replication.expiry);
        WatchMetrics.register(metrics, storage.watches);
        metrics.counter(
                "lockstep_client_connections_refused_total",
                "Connections of clients that were closed at once, since the process has too many files open.",
                replication.clientLoops::refusedConnections);
        CertificateMetrics.register(registry, setup.config());
        registry.register(new ProcessCollector());
    }
}
