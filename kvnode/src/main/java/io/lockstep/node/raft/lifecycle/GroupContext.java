package io.lockstep.node.raft.lifecycle;

import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.StateMachine;
import java.util.concurrent.Executor;

/**
 * The objects that all parts of the Raft group share.
 *
 * @param background a few threads for work that may block, such as snapshots
 */
public record GroupContext(
        RaftConfig config,
        StateMachine state,
        RaftMetrics metrics,
        GroupLifecycle lifecycle,
        LeaderAndMembersView view,
        Executor background,
        GroupTimers timers) {}
