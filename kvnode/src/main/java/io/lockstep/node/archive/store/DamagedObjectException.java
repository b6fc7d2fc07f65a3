package io.lockstep.node.archive.store;

import java.io.IOException;

/** An object is missing or damaged. Unlike other failures, a retry can't succeed. */
public final class DamagedObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    /** @param how such as "is missing" */
    public DamagedObjectException(String name, String how) {
        super("the object " + name + " " + how);
    }
}
