package io.lockstep.node.state.storage;

/** Thrown when a scan that must not block meets too many tombstones, needs the disk, or runs out of time. */
public final class WalkTooLongException extends RuntimeException {
    private static final long serialVersionUID = 1;

    WalkTooLongException() {
        super("the scan would take too long", null, false, false);
    }
}
