package io.lockstep.node.raft;

/**
 * The parts that the node supplies to the Raft group: its state machine and its listeners.
 *
 * @param state the state machine, which must stay open until the group is closed
 */
public record RaftOwner(StateMachine state, RaftListener listener, FatalListener fatal, RaftMetrics metrics) {}
