package io.lockstep.node.raft;

/**
 * The objects that the node supplies to the Raft group: the state machine and the listeners.
 *
 * @param state the state machine, which must stay open until the group is closed
 */
public record RaftCallbacks(
        StateMachine state, LeadershipListener listener, FatalErrorListener fatal, RaftMetrics metrics) {}
