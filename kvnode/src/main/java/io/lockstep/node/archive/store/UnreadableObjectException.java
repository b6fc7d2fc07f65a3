package io.lockstep.node.archive.store;

import java.io.IOException;

/** An object is whole, but needs another key or a newer release. */
public final class UnreadableObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    UnreadableObjectException(String why) {
        super(why);
    }
}
