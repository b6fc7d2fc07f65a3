package io.lockstep.node.raft.log;

import java.io.IOException;

/**
 * Signals that a log file does not contain what was written to it. Unlike a full disk or a missing permission, this
 * failure is permanent.
 */
public final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedLogException(String message) {
        super(message);
    }
}
