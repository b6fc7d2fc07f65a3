package io.lockstep.node.rpc;

/** The client's end of one call, as far as the memory for its answer is concerned. Any thread may call. */
public interface ResponseReceiver {
    /** Returns a number that grows while the client reads from its connection. */
    long progress();

    /** Ends the call, and drops what it has not sent. */
    void abort();
}
