package io.lockstep.node.rpc;

import io.lockstep.api.RangeResponse;
import io.lockstep.node.state.mvcc.PairBuffer;

/**
 * Builds the answer to a range in the transport's own buffers, from which it is sent without another copy. One thread at
 * a time uses it.
 */
public interface DirectResponse {
    /** Begins an answer. */
    PairBuffer open();

    /** Completes the answer with its remaining fields, and returns its size. The handler must then answer null, or discard it. */
    int finish(RangeResponse rest);

    /** Releases the buffers, after which another answer may begin. */
    void discard();
}
