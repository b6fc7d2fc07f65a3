package io.lockstep.node.datadir.backup;

import java.io.IOException;

/** Reports a backup that is damaged, incomplete or missing. The message is one line for the operator. */
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1L;

    public BackupException(String message) {
        super(message);
    }
}
