package io.lockstep.node.raft;

import io.lockstep.node.error.KvException;

/**
 * Receives the outcome of a proposal. The listener is called at most once, either on a thread of the Raft group or on
 * the thread that made the proposal. It must not block.
 */
public interface ProposalListener {
    /** The entry is committed, and this member has applied it. */
    void committed();

    /** The entry is definitely not in the log, and never will be. */
    void failed(KvException.Failed why);

    /** The entry may be in the log, and another leader may still commit it. */
    void unknown(KvException.Unknown why);
}
