package io.lockstep.node.raft;

/**
 * One change of the Raft configuration. It affects at most one voter: if several changed at once, reads would be
 * confirmed by a majority of the new configuration only.
 */
public enum MemberChange {
    ADD_LEARNER,
    REMOVE_LEARNER,
    ADD_VOTER,
    REMOVE_VOTER
}
