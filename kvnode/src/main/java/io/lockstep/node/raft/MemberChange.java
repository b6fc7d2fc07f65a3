package io.lockstep.node.raft;

/**
 * One change of the Raft configuration. A change adds or removes at most one voter. If several voters changed at once,
 * linearizable reads would be confirmed by a majority of the new configuration only, and not of the old one as well.
 */
public enum MemberChange {
    ADD_LEARNER,
    REMOVE_LEARNER,
    ADD_VOTER,
    REMOVE_VOTER
}
