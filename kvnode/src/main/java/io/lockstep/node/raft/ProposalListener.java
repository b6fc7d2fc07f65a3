package io.lockstep.node.raft;

import io.lockstep.node.error.KvException;

/**
 * Receives the outcome of a proposal at most once, on a thread of the group or on the proposing thread. Must not block.
 */
public interface ProposalListener {
    /** The entry is committed, and this member has applied it. */
    void committed();

    /** The entry is definitely not in the log, and never will be. */
    void failed(KvException.Failed why);

    /** The entry may be in the log, and another leader may still commit it. */
    void unknown(KvException.Unknown why);
}
