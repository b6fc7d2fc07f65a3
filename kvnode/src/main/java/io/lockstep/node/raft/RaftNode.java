package io.lockstep.node.raft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.conf.Configuration;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.log.GuardedLogStorage;
import io.lockstep.node.raft.log.GuardedStorageFactory;
import io.lockstep.node.raft.transport.PeerIds;
import io.lockstep.node.raft.transport.PeerTransport;
import io.lockstep.node.raft.transport.RaftRequestDispatcher;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A started JRaft node, together with its log and vote storage and the classes that operate on it. */
final class RaftNode {
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

    private static final long STOP_TICKS = TimeUnit.SECONDS.toMillis(10) / ProgressMonitor.TICK_MILLIS;
    private static final long MAX_STOP_TICKS = TimeUnit.MINUTES.toMillis(5) / ProgressMonitor.TICK_MILLIS;

    private final RaftConfig config;
    private final StepTracker applying;
    private final SlowDiskElectionNode jraft;
    private final GuardedLogStorage log;
    private final GuardedStorageFactory storages;
    private final VoterConfiguration configuration;
    private final SelfAddressedRaftRequests requests;
    private final InlineLogAppender appends;
    private final RaftRequestDispatcher fromPeers;

    /** Guarded by the lock of {@link GroupLifecycle}, under which nodes start and stop. */
    private boolean stopped;

    RaftNode(
            GroupContext context,
            SlowDiskElectionNode jraft,
            GuardedLogStorage log,
            GuardedStorageFactory storages,
            RaftRequestDispatcher fromPeers) {
        this.config = context.config();
        this.applying = context.view().applying();
        this.jraft = jraft;
        this.log = log;
        this.fromPeers = fromPeers;
        this.storages = storages;
        this.configuration = new VoterConfiguration(jraft, config.me().address(), storages::term);
        this.requests = new SelfAddressedRaftRequests(config, jraft, storages);
        this.appends = new InlineLogAppender(jraft, new JRaftLock(jraft, storages.voteWrites()));
        fromPeers.setRole(() -> jraft.isLeader(false), storages::term);
        fromPeers.leaveLoopIf(term -> term > storages.term()
                || StepTracker.isBusy(storages.voteWrites().stepCounter()));
    }

    SlowDiskElectionNode jraft() {
        return jraft;
    }

    InlineLogAppender appends() {
        return appends;
    }

    VoterConfiguration configuration() {
        return configuration;
    }

    SelfAddressedRaftRequests requests() {
        return requests;
    }

    RaftRequestDispatcher fromPeers() {
        return fromPeers;
    }

    GuardedLogStorage log() {
        return log;
    }

    StepTracker logWrites() {
        return log.writes();
    }

    StepTracker voteWrites() {
        return storages.voteWrites();
    }

    /** The current term, as last made durable. */
    long term() {
        return storages.term();
    }

    /** The index of the last entry that is durable in this member's log. */
    long durableIndex() {
        return log.durableIndex();
    }

    /** Stops JRaft's node, and waits for it to release its files. */
    void stop() {
        if (stopped) {
            return;
        }
        stopped = true;
        jraft.failover().close();
        Thread stopper = DaemonThreads.newThread(
                () -> {
                    jraft.shutdown();
                    try {
                        jraft.join();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "raft-stop-" + config.me().idText());
        stopper.start();
        try {
            awaitStop(stopper);
            if (stopper.isAlive()) {
                LOG.warn("the Raft group did not stop within 10 s; its threads are left running");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        NodeManager.getInstance()
                .removeAddress(PeerIds.of(config.me().address()).getEndpoint());
        log.shutdown();
    }

    /** The time of a long command does not count. The state can't close before its end, and would then fail its batch. */
    private void awaitStop(Thread stopper) throws InterruptedException {
        LongStepDetector longCommand = new LongStepDetector(applying);
        long left = STOP_TICKS;
        for (long tick = 0; tick < MAX_STOP_TICKS && left > 0 && stopper.isAlive(); tick++) {
            stopper.join(ProgressMonitor.TICK_MILLIS);
            left -= longCommand.tick() ? 0 : 1;
        }
    }
}
