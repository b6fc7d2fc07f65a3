package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.PeerId;

/**
 * Hooks that are called before and after each write of the term and the vote. JRaft holds its lock during these calls.
 */
public interface VoteWriteListener {
    /** Returns a candidate that asks for the vote of this new term, and whose log is up to date; else the empty id. */
    PeerId eligibleCandidate(long newTerm);

    void beforeWrite(long term);

    /** @param millis how long the write took */
    void afterWrite(long millis);
}
