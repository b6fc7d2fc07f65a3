package io.lockstep.node.archive.store;

import java.io.IOException;

/** An object is missing or damaged. Unlike with other failures, it is no use to try again. */
public final class DamagedObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    /** @param how such as "is missing" */
    public DamagedObjectException(String name, String how) {
        super("the object " + name + " " + how);
    }
}
