package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftLimits;
import io.lockstep.node.raft.log.GuardedStorageFactory;
import io.lockstep.node.raft.timing.CpuPressure;
import io.lockstep.node.raft.transport.PeerIds;
import io.lockstep.node.raft.transport.PeerTransport;
import io.lockstep.node.raft.transport.RaftNodeOptions;
import java.util.concurrent.TimeUnit;

/** Builds the options for JRaft's node from this member's settings. */
public final class JRaftOptions {

    /** How many AppendEntries requests may be in flight to one follower. */
    private static final int MAX_IN_FLIGHT = 32;

    /**
     * How much direct memory must be available for each request in flight. Unsent requests wait in direct buffers, and
     * with this value a frozen follower can tie up about a tenth of the direct memory.
     */
    private static final long DIRECT_BYTES_PER_REQUEST = 20 << 20;

    private JRaftOptions() {}

    /**
     * Allows fewer requests in flight while a follower is short of CPU, which makes each request larger. The limit
     * affects all followers, because JRaft has only one such limit.
     */
    private static final class Pipelining extends FastChecksumRaftOptions {
        private static final int MAX_IN_FLIGHT_IF_SHORT = 3;

        private final CpuPressure cpu;

        Pipelining(CpuPressure cpu) {
            this.cpu = cpu;
        }

        @Override
        public int getMaxReplicatorInflightMsgs() {
            return Math.min(
                    super.getMaxReplicatorInflightMsgs(),
                    cpu.shortVoters() > 0 ? MAX_IN_FLIGHT_IF_SHORT : MAX_IN_FLIGHT);
        }
    }

    public static RaftOptions raft(RaftConfig config, CpuPressure cpu) {
        long electionMillis = config.electionTimeout().toMillis();
        RaftOptions options = new Pipelining(cpu);
        options.setSync(true);
        options.setSyncMeta(true);
        options.setEnableLogEntryChecksum(true);
        options.setOpenStatistics(false);
        options.setMaxLogsInMemoryBytes(config.limits().maxLogMemoryBytes());
        options.setApplyBatch(128);
        options.setMaxAppendBufferSize(1 << 20);
        MemoryPlan plan = MemoryPlan.ofThisProcess();
        options.setMaxBodySize((int) plan.scaled(RaftLimits.MAX_BODY_BYTES));
        options.setMaxReplicatorInflightMsgs(
                plan.isReduced()
                        ? Math.max(2, (int) Math.min(MAX_IN_FLIGHT, plan.directBytes() / DIRECT_BYTES_PER_REQUEST))
                        : MAX_IN_FLIGHT);
        options.setMaxElectionDelayMs((int) Math.max(50, electionMillis * 3 / 10));
        options.setElectionHeartbeatFactor((int)
                Math.max(2, electionMillis / config.timing().heartbeatInterval().toMillis()));
        return options;
    }

    public static RaftNodeOptions node(
            RaftConfig config, PeerTransport transport, RaftOptions raftOptions, GuardedStorageFactory storages) {
        RaftNodeOptions options = new RaftNodeOptions(transport);
        options.setRaftOptions(raftOptions);
        options.setServiceFactory(storages);
        options.setElectionTimeoutMs((int) config.electionTimeout().toMillis());
        options.setSnapshotIntervalSecs(0);
        options.setDisableCli(true);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        options.setSharedTimerPool(true);
        // JRaft keeps a third of this pool alive for responses from peers: 3 threads instead of its default 26. That is
        // enough, because an event loop handles most responses.
        options.setRpcProcessorThreadPoolSize(9);
        options.setRpcConnectTimeoutMs(
                (int) Math.max(20, config.electionTimeout().toMillis() / 10));
        // The transport counts these two from the last progress. After its last chunk, a member still has to verify and
        // install the snapshot.
        options.setRpcDefaultTimeout(
                (int) Math.max(5_000, config.deadPeerTimeout().toMillis()));
        options.setRpcInstallSnapshotTimeout((int) TimeUnit.MINUTES.toMillis(30));
        // Only a learner that has caught up becomes a voter. JRaft checks again, and must allow for what is in flight.
        options.setCatchupMargin(MAX_IN_FLIGHT * raftOptions.getMaxEntriesSize());
        options.setLogUri(config.logDirectory().toString());
        options.setRaftMetaUri(config.voteDirectory().toString());
        options.setSnapshotUri(config.snapshotDirectory().toString());
        Configuration founders = new Configuration();
        if (!config.joined()) {
            config.cluster().initialMembers().forEach(member -> founders.addPeer(PeerIds.of(member.address())));
        }
        options.setInitialConf(founders);
        return options;
    }
}
