package io.lockstep.jepsen.history;

/** How an operation ended. Verdicts are only correct if {@link #FAIL} and {@link #UNKNOWN} are never confused. */
public enum Outcome {
    /** The operation happened, and its response is known. */
    OK,
    /** The operation definitely did not happen. */
    FAIL,
    /** The operation may have happened, or may still happen, as after a timeout or a lost connection. */
    UNKNOWN
}
