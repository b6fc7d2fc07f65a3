package io.lockstep.node.raft;

/**
 * The parts that the node supplies to the Raft group: its state machine and its listeners.
 *
 * @param state the state machine, which must stay open until the group is closed
 */
public record RaftCallbacks(
        StateMachine state, LeadershipListener listener, FatalErrorListener fatal, RaftMetrics metrics) {}
