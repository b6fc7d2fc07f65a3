package io.lockstep.node.state.apply;

import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.lease.LeaseListener;
import io.lockstep.node.state.mvcc.OperationCounters;
import io.lockstep.node.state.mvcc.ReadView;
import java.util.List;

/**
 * Receives the effects of each batch of applied commands. The apply thread calls the methods after the batch has become
 * visible to readers, in the order in which they are declared here. The methods must not block and must not throw.
 */
public interface ApplyListener {
    /** A listener that ignores everything, for a state that is opened without a node. */
    ApplyListener NONE = new ApplyListener() {
        @Override
        public void onViewPublished(ReadView view) {}

        @Override
        public void onAuthEvents(List<AuthEvent> events) {}

        @Override
        public void onResults(List<CommandResult> results) {}

        @Override
        public void onStateReplaced(long appliedIndex) {}
    };

    /**
     * Reports the view that readers get from now on. It is valid only during the call, unless the listener acquires it.
     */
    void onViewPublished(ReadView view);

    /** Reports how long it took to write the batch to the database. */
    default void onWritten(long nanos) {}

    /** What the batch changed about users and log-ins, in log order. Not called if it changed nothing. */
    void onAuthEvents(List<AuthEvent> events);

    /**
     * Reports the keys that changed since the previous view. The listener may keep the changes and pass them to other
     * threads.
     */
    default void onChanges(AppliedChanges changes) {}

    /**
     * Reports the results of commands that this node has proposed since it started, in log order. Called for every
     * batch, even if the list is empty.
     */
    void onResults(List<CommandResult> results);

    /**
     * Reports that a snapshot replaced the state. This node's commands up to the given index may never get a result.
     */
    void onStateReplaced(long appliedIndex);

    /**
     * Returns the listener that tracks when leases expire, always the same object. It is notified while a batch is
     * executed, before the batch is visible.
     */
    default LeaseListener leases() {
        return LeaseListener.NONE;
    }

    /** Returns the counters for the executed commands. Callers keep the object. */
    default OperationCounters operations() {
        return OperationCounters.unused();
    }
}
