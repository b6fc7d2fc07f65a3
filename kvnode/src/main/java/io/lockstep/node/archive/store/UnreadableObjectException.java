package io.lockstep.node.archive.store;

import java.io.IOException;

/** An object is intact, but needs another encryption key or a newer release. */
public final class UnreadableObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean isEncrypted;

    UnreadableObjectException(String why, boolean isEncrypted) {
        super(why);
        this.isEncrypted = isEncrypted;
    }

    /** Whether the object needs an encryption key, as opposed to a newer release. */
    public boolean isEncrypted() {
        return isEncrypted;
    }
}
