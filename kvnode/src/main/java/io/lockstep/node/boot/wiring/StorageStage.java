package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.admission.MemberHeaps;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.base.layout.EtcdGuardFile;
import io.lockstep.node.boot.metrics.StateMetrics;
import io.lockstep.node.boot.ports.NodeTls;
import io.lockstep.node.boot.ports.PeerTlsMigrationCheck;
import io.lockstep.node.boot.ports.PortAvailabilityCheck;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.directory.DataDirectory;
import io.lockstep.node.datadir.directory.NativeLibraries;
import io.lockstep.node.datadir.directory.TwoStores;
import io.lockstep.node.datadir.directory.UnfinishedRestore;
import io.lockstep.node.datadir.identity.NodeIdentity;
import io.lockstep.node.datadir.identity.RollingUpgradeCheck;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.rpc.auth.AuthenticationMethods;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.serve.upkeep.DataDisks;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first stage of a node's start: its data directory, its identity, the replicated state, and the components that
 * depend only on that state.
 */
final class StorageStage {
    private static final Logger LOG = LoggerFactory.getLogger(StorageStage.class);

    final Path directory;
    final NodeIdentity identity;
    /** A random id that distinguishes the commands of this start from those proposed before a restart. */
    final long bootId = new SecureRandom().nextLong();

    final CompletionExecutors completionExecutors;
    final AuthenticationMethods authentication;
    final MaintenanceClock clock;
    final LeaseClock leaseClock;
    final WatchHub watches;
    final ApplyEventDispatcher events;
    final ReplicatedState state;

    /** Whether this start bootstraps a cluster, empty or from a backup. */
    final boolean isOfNewCluster;

    final DataDisks disks;

    /** Set by the starting thread once the members exchange their sizes, and read by any other. */
    volatile Supplier<MemberHeaps> heaps = () -> new MemberHeaps(MemberHeaps.Heap.assumed(""), List.of());

    StorageStage(StartupContext context, boolean isLost) throws IOException, RaftStartException {
        NodeConfig config = context.config();
        CloseableStack parts = context.parts();
        clock = context.clock();
        leaseClock = new LeaseClock(clock::nanoTime);
        ArchiverFactory.check(config);
        NodeTls tls = new NodeTls(config);
        tls.checkCertificates();
        UnfinishedRestore.requireNone(config.dataDirectory());
        TwoStores.refuse(config.dataDirectory());
        directory = parts.opened(DataDirectory.open(config.dataDirectory())).path();
        PortAvailabilityCheck.require(config);
        NativeLibraries.load(directory);
        PeerTlsMigrationCheck.check(config);
        tls.prepare();
        RollingUpgradeCheck.check(config, tls.peer()); // before anything that an older release could trip over
        guardAgainstEtcd();
        identity = NodeIdentity.of(config, tls.peer(), isLost);
        EmptyStartGuard.check(config, identity);
        completionExecutors = parts.opened(new CompletionExecutors());
        authentication = ComponentConfigs.authentication(context, identity.clusterId(), () -> heaps.get());
        parts.opened(authentication.passwords());
        watches = parts.opened(new WatchHub(ComponentConfigs.watches(config), this::view));
        events = new ApplyEventDispatcher(
                leaseClock,
                authentication.tokens(),
                watches,
                new StateMetrics(context.metrics(), config.limits().slowWork()));
        state = parts.opened(ReplicatedState.open(ComponentConfigs.state(identity, bootId, directory), events, clock));
        parts.opened(watches); // once more: it must close before the state, but also if that does not open
        isOfNewCluster = state.appliedIndex() == 0 && identity.address().incarnation() == 0;
        disks = new DataDisks(directory, config.upkeep(), state::sizes);
        StateMetrics.registerKeys(new CallbackMetrics(context.metrics()), this::view);
        StateMetrics.registerRevisions(new CallbackMetrics(context.metrics()), this::view);
        StateMetrics.registerFiles(new CallbackMetrics(context.metrics()), state);
    }

    private void guardAgainstEtcd() throws IOException {
        EtcdGuardFile guard = new EtcdGuardFile(directory);
        Path file = DataDirEntry.GUARD.in(directory);
        boolean wasMissing = !guard.exists() && new DataDirState(directory).hasRaftData();
        try {
            if (!guard.write()) {
                throw new IOException("it is a folder, so move it away");
            }
        } catch (IOException e) {
            // A member with a full disk must still start.
            LOG.warn(
                    "the file {} can't be written, so nothing keeps etcd from starting empty here: {}",
                    file,
                    ExceptionMessages.of(e));
            return;
        }
        if (wasMissing) {
            LOG.warn(
                    "the file {} was missing, as it is after an upgrade from 0.7.0 or older. If it was deleted to wipe this member, nothing was"
                            + " wiped: stop the node, and delete all of {}",
                    file,
                    directory);
        }
    }

    ClusterFeatureLevel level() {
        return state.level();
    }

    /** The newest view; the caller closes it. */
    ReadView view() {
        return state.acquireView();
    }
}
