package io.lockstep.node.raft.group;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.bootstrap.DiskRollbackDetector;
import io.lockstep.node.raft.conversion.LogConversion;
import io.lockstep.node.raft.jraft.FollowerBacklogLimit;
import io.lockstep.node.raft.jraft.JRaftOptions;
import io.lockstep.node.raft.jraft.RaftNode;
import io.lockstep.node.raft.jraft.SlowDiskElectionNode;
import io.lockstep.node.raft.leadership.Failover;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.node.raft.lifecycle.GroupLifecycle;
import io.lockstep.node.raft.log.GuardedLogStorage;
import io.lockstep.node.raft.log.GuardedStorageFactory;
import io.lockstep.node.raft.log.RequiredLogIndexes;
import io.lockstep.node.raft.log.StartupLogChecks;
import io.lockstep.node.raft.snapshot.SnapshotCoordinator;
import io.lockstep.node.raft.snapshot.SnapshotFiles;
import io.lockstep.node.raft.snapshot.VerifyingSnapshotStorage;
import io.lockstep.node.raft.transport.FirstEntryAppendFilter;
import io.lockstep.node.raft.transport.PeerIds;
import io.lockstep.node.raft.transport.PeerTransport;
import io.lockstep.node.raft.transport.RaftNodeOptions;
import io.lockstep.node.raft.transport.RaftRequestDispatcher;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * Starts JRaft's node. It first compares the log, the stored vote, the snapshots and the state, and refuses to start if
 * they contradict each other.
 */
final class RaftNodeStarter implements GroupLifecycle.Starter {
    private final GroupContext context;
    private final RaftConfig config;
    private final PeerTransport transport;
    private final CommitIndexNotifier notifier;
    private final SnapshotCoordinator snapshots;
    private final DiskRollbackDetector rollbackDetector;

    RaftNodeStarter(
            GroupContext context,
            PeerTransport transport,
            CommitIndexNotifier notifier,
            SnapshotCoordinator snapshots,
            DiskRollbackDetector rollbackDetector) {
        this.rollbackDetector = rollbackDetector;
        this.context = context;
        this.config = context.config();
        this.transport = transport;
        this.notifier = notifier;
        this.snapshots = snapshots;
    }

    @Override
    public RaftNode start() throws RaftStartException {
        RaftOptions raftOptions = JRaftOptions.raft(config, transport.cpu());
        GuardedLogStorage log = openLog();
        PeerId self = PeerIds.of(config.me().address());
        SlowDiskElectionNode jraft = new SlowDiskElectionNode(config, self, transport.timeouts());
        var owner = new GuardedStorageFactory.Owner(() -> context.lifecycle().running() != null, this::fail);
        GuardedStorageFactory storages = new GuardedStorageFactory(log, owner, snapshotStorage(log), jraft);
        RaftNodeOptions options = JRaftOptions.node(config, transport, raftOptions, storages);
        options.setFsm(new JRaftStateMachineAdapter(context, log, notifier, snapshots));

        NodeManager.getInstance().addAddress(self.getEndpoint());
        RaftRequestDispatcher requests = new RaftRequestDispatcher(
                config.groupId(),
                config.me(),
                new FirstEntryAppendFilter(this::needsSnapshot, this::newestSnapshot),
                notifier::onEntriesAppended);
        Failover failover = new Failover(context, transport, new Failover.Follower(jraft, requests, storages::term));
        jraft.setFailover(failover);
        RaftNode node =
                new RaftNode(config, context.view().applying(), new RaftNode.Parts(jraft, log, storages, requests));
        boolean started = false;
        try {
            if (jraft.init(options)) {
                rollbackDetector.begin(node.term(), Math.max(node.durableIndex(), newestSnapshot()));
                started = true;
            }
        } finally {
            if (!started) {
                node.stop();
            }
        }
        if (!started) {
            throw new RaftStartException("the Raft group of " + config.name() + " in " + config.raftDirectory()
                    + " did not start; the log lines above say why");
        }
        long backlogBytes = MemoryPlan.ofThisProcess().scaled(config.limits().maxLogMemoryBytes());
        if (backlogBytes < config.limits().maxLogMemoryBytes()) {
            requests.refuseEntriesIf(FollowerBacklogLimit.of(jraft, backlogBytes)::isReached);
        }
        failover.start();
        transport.serve(requests);
        return node;
    }

    private Function<NodeOptions, SnapshotStorage> snapshotStorage(GuardedLogStorage log) {
        long appliedIndex = context.state().appliedIndex();
        return options -> new VerifyingSnapshotStorage(
                Path.of(options.getSnapshotUri()),
                options.getRaftOptions(),
                newest -> log.metaOf(appliedIndex, newest),
                snapshots.verifier());
    }

    private void fail(String what) {
        context.lifecycle().onFatal(what, null);
    }

    /** Whether this member has joined a running cluster and has no state yet. See {@link SnapshotCoordinator#offer}. */
    private boolean needsSnapshot() {
        return config.joined() && context.state().appliedIndex() == 0;
    }

    private GuardedLogStorage openLog() throws RaftStartException {
        GuardedLogStorage log = null;
        boolean accepted = false;
        try {
            LogConversion.convert(config.logDirectory(), newestSnapshot(), context.state()::excludeOldReleases);
            StartupLogChecks.requireNotLost(
                    config.logDirectory(), Math.max(context.state().appliedIndex(), newestSnapshot()));
            PosixFiles.createRestrictedDirectories(config.logDirectory());
            log = GuardedLogStorage.open(
                    config.logDirectory(),
                    this::newestSnapshot,
                    config.limits().truncationLagEntries(),
                    context.metrics(),
                    this::fail);
            log.limitLag(config.limits().truncationLagBytes());
            checkAndReplay(log);
            Files.createDirectories(config.voteDirectory());
            PosixFiles.createRestrictedDirectories(config.snapshotDirectory());
            accepted = true;
            return log;
        } catch (IOException | UncheckedIOException e) {
            throw new RaftStartException(
                    "the Raft data in " + config.raftDirectory() + " can't be used: " + ExceptionMessages.of(e), e);
        } finally {
            if (log != null && !accepted) {
                log.shutdown();
            }
        }
    }

    private void checkAndReplay(GuardedLogStorage log) throws IOException, RaftStartException {
        Optional<Path> snapshot = SnapshotFiles.newestIn(config.snapshotDirectory());
        long snapshotIndex = snapshot.map(SnapshotFiles::indexOf).orElse(0L);
        long appliedIndex = context.state().appliedIndex();
        boolean isInstalled = snapshot.isPresent() && snapshots.files().isForeign(snapshot.get());
        StartupLogChecks.check(
                log, config.voteDirectory(), new RequiredLogIndexes(appliedIndex, snapshotIndex, isInstalled));
        if (appliedIndex >= snapshotIndex) { // otherwise JRaft installs the snapshot first
            StartupLogReplay.replay(log, context.state());
            appliedIndex = context.state().appliedIndex();
        }
        snapshots
                .trigger()
                .resume(
                        snapshotIndex,
                        Math.max(0, appliedIndex - snapshotIndex),
                        log.estimateBytes(snapshotIndex, appliedIndex));
    }

    private long newestSnapshot() {
        try {
            return SnapshotFiles.newestIn(config.snapshotDirectory())
                    .map(SnapshotFiles::indexOf)
                    .orElse(0L);
        } catch (IOException e) {
            return 0;
        }
    }
}
