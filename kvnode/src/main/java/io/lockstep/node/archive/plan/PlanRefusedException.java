package io.lockstep.node.archive.plan;

import java.io.IOException;

/** The archive does not have what was asked for, or has several states that may be meant. */
public final class PlanRefusedException extends IOException {
    private static final long serialVersionUID = 1;

    public enum Why {
        /** The target lies before, between or after the logs in the archive. */
        NOT_ARCHIVED,
        MISSING_OBJECT,
        WRONG_CLOCK,
        SEVERAL_HISTORIES,
        /** There are several logs, and the history of one can't be read. */
        UNKNOWN_HISTORY
    }

    private final Why why;

    PlanRefusedException(Why why, String message) {
        super(message);
        this.why = why;
    }

    public Why why() {
        return why;
    }
}
