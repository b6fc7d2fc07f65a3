package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.NodeManager;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.log.GuardedLogStorage;
import io.lockstep.node.raft.log.GuardedStorageFactory;
import io.lockstep.node.raft.timing.LongStepDetector;
import io.lockstep.node.raft.timing.ProgressMonitor;
import io.lockstep.node.raft.timing.StepTracker;
import io.lockstep.node.raft.transport.PeerIds;
import io.lockstep.node.raft.transport.RaftRequestDispatcher;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A started JRaft node, together with its log and vote storage and the classes that operate on it. */
public final class RaftNode {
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

    /** Guarded by the lock of {@code GroupLifecycle}, under which nodes start and stop. */
    private boolean stopped;

    /** What the starter has put together. */
    public record Parts(
            SlowDiskElectionNode jraft,
            GuardedLogStorage log,
            GuardedStorageFactory storages,
            RaftRequestDispatcher fromPeers) {}

    /** @param applying tracks the apply thread's work */
    public RaftNode(RaftConfig config, StepTracker applying, Parts parts) {
        this.config = config;
        this.applying = applying;
        this.jraft = parts.jraft();
        this.log = parts.log();
        this.fromPeers = parts.fromPeers();
        this.storages = parts.storages();
        this.configuration = new VoterConfiguration(jraft, config.me().address(), storages::term);
        this.requests = new SelfAddressedRaftRequests(config, jraft, storages);
        this.appends = new InlineLogAppender(jraft, new JRaftLock(jraft, storages.voteWrites()));
        fromPeers.setRole(() -> jraft.isLeader(false), storages::term);
        fromPeers.leaveLoopIf(term -> term > storages.term()
                || StepTracker.isBusy(storages.voteWrites().stepCounter()));
    }

    public SlowDiskElectionNode jraft() {
        return jraft;
    }

    public InlineLogAppender appends() {
        return appends;
    }

    public VoterConfiguration configuration() {
        return configuration;
    }

    public SelfAddressedRaftRequests requests() {
        return requests;
    }

    public RaftRequestDispatcher fromPeers() {
        return fromPeers;
    }

    public GuardedLogStorage log() {
        return log;
    }

    public StepTracker logWrites() {
        return log.writes();
    }

    public StepTracker voteWrites() {
        return storages.voteWrites();
    }

    /** The current term, as last made durable. */
    public long term() {
        return storages.term();
    }

    /** The index of the last entry that is durable in this member's log. */
    public long durableIndex() {
        return log.durableIndex();
    }

    /** Stops JRaft's node, and waits for it to release its files. */
    public void stop() {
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

    /**
     * Waits for JRaft to stop. Time in which the apply thread executes a long command does not count towards the
     * timeout. The state can't be closed before the command ends, and closing it then would make the command's batch
     * fail.
     */
    private void awaitStop(Thread stopper) throws InterruptedException {
        LongStepDetector longCommand = new LongStepDetector(applying);
        long left = STOP_TICKS;
        for (long tick = 0; tick < MAX_STOP_TICKS && left > 0 && stopper.isAlive(); tick++) {
            stopper.join(ProgressMonitor.TICK_MILLIS);
            left -= longCommand.tick() ? 0 : 1;
        }
    }
}
