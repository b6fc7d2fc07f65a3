package io.lockstep.node.raft.log;

import java.io.IOException;

/** A log file does not hold what was written to it. Unlike a full disk or a missing permission, that is permanent. */
final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedLogException(String message) {
        super(message);
    }
}
