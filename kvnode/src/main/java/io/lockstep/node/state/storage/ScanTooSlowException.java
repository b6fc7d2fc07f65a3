package io.lockstep.node.state.storage;

/** Thrown when a scan that must not block meets too many tombstones, needs the disk, or runs out of time. */
public final class ScanTooSlowException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ScanTooSlowException() {
        super("the scan would take too long", null, false, false);
    }
}
