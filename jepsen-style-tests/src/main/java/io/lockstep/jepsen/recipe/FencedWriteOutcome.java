package io.lockstep.jepsen.recipe;

/** The outcome of a fenced write, which only the holder of a lock or an item may make. */
public enum FencedWriteOutcome {
    DONE,
    /** The write certainly did not happen, usually because the writer had lost its lock or item. */
    REFUSED,
    UNKNOWN
}
