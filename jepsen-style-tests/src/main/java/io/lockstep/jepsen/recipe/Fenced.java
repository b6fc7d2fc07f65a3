package io.lockstep.jepsen.recipe;

/** The outcome of a write that only the holder of something may make. */
public enum Fenced {
    DONE,
    /** It certainly did not happen, usually because the writer had lost what it held. */
    REFUSED,
    UNKNOWN
}
