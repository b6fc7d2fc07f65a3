package io.lockstep.node.raft;

import java.util.concurrent.Executor;

/**
 * The objects that all parts of the Raft group share.
 *
 * @param background a few threads for work that may block, such as snapshots
 */
record GroupContext(
        RaftConfig config,
        StateMachine state,
        RaftMetrics metrics,
        Lifecycle life,
        GroupView view,
        Executor background) {}
