package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.clock.UpkeepClock;
import io.lockstep.node.boot.metrics.StateMetrics;
import io.lockstep.node.boot.ports.FreePorts;
import io.lockstep.node.boot.ports.NodeTls;
import io.lockstep.node.boot.ports.PeerTlsChange;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.directory.DataDirectory;
import io.lockstep.node.datadir.directory.NativeCode;
import io.lockstep.node.datadir.directory.UnfinishedRestore;
import io.lockstep.node.datadir.identity.NodeIdentity;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.rpc.LiveMetrics;
import io.lockstep.node.rpc.auth.JwtTokens;
import io.lockstep.node.rpc.auth.LogIns;
import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.state.apply.ClusterLevel;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.mvcc.ReadView;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;

/**
 * The first stage of a node's start: its data directory, its identity, the replicated state, and the components that
 * depend only on that state.
 */
final class NodeStorage {
    final Path directory;
    final NodeIdentity identity;
    /** A random id that distinguishes the commands of this start from those proposed before a restart. */
    final long bootId = new SecureRandom().nextLong();

    final AnswerThreads answers;
    final LogIns logIns;
    final UpkeepClock clock;
    final LeaseClock leaseClock;
    final WatchHub watches;
    final AppliedEvents events;
    final ReplicatedState state;

    NodeStorage(NodeSetup setup, boolean isLost) throws IOException, RaftStartException {
        NodeConfig config = setup.config();
        OpenParts parts = setup.parts();
        clock = setup.clock();
        leaseClock = new LeaseClock(clock::nanoTime);
        NodeArchive.check(config);
        UnfinishedRestore.refuse(config.dataDirectory());
        directory = parts.opened(DataDirectory.open(config.dataDirectory())).path();
        FreePorts.require(config);
        NativeCode.load(directory);
        PeerTlsChange.check(config);
        NodeTls tls = new NodeTls(config);
        tls.prepare();
        identity = NodeIdentity.of(config, tls.peer(), isLost);
        answers = parts.opened(new AnswerThreads());
        logIns = PartConfigs.logIns(config, new JwtTokens.Issuers(identity.clusterId(), this::hasFirstRelease), clock);
        parts.opened(logIns.passwords());
        watches = parts.opened(new WatchHub(PartConfigs.watches(config), this::view));
        events = new AppliedEvents(leaseClock, logIns.tokens(), watches, new StateMetrics(setup.metrics()));
        state = parts.opened(ReplicatedState.open(PartConfigs.state(identity, bootId, directory), events, clock));
        parts.opened(watches); // once more: it must close before the state, but also if that does not open
        StateMetrics.registerKeys(new LiveMetrics(setup.metrics()), this::view);
        StateMetrics.registerFiles(new LiveMetrics(setup.metrics()), state);
    }

    private boolean hasFirstRelease() {
        return level().hasStartedWithout(FeatureLevel.FIRST + 1);
    }

    ClusterLevel level() {
        return state.level();
    }

    /** The newest view; the caller closes it. */
    ReadView view() {
        return state.acquireView();
    }
}
