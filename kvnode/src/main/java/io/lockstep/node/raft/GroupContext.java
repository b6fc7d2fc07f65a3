package io.lockstep.node.raft;

import java.io.IOException;
import java.util.concurrent.Executor;
import org.slf4j.LoggerFactory;

/**
 * The objects that all parts of the Raft group share.
 *
 * @param background a few threads for work that may block, such as snapshots
 */
record GroupContext(
        RaftConfig config,
        StateMachine state,
        RaftMetrics metrics,
        GroupLifecycle lifecycle,
        LeaderAndMembersView view,
        Executor background,
        GroupTimers timers) {
    /**
     * Stops this member, and makes every later start fail for the same reason. A restart alone must not undo the
     * decision, because the peer that supplied the evidence may be down by then. Writes a file; any thread may call
     * this.
     */
    void stopPermanently(String why) {
        try {
            if (lifecycle.isOpen()) {
                DataDirIdentity.refuse(config.directory(), why);
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(GroupContext.class).error("the reason for this stop can't be saved", e);
        }
        lifecycle.onFatal(config.withRescueAdvice(why), null);
    }
}
