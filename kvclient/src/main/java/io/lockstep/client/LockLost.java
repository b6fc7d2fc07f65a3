package io.lockstep.client;

/**
 * A thread has lost its {@link Mutex} before unlocking it, so another process may have held the mutex at the same time.
 * Transactions with the condition {@link Mutex#held} were still safe.
 */
public final class LockLost extends IllegalMonitorStateException {
    private static final long serialVersionUID = 1L;

    LockLost(String name, String why) {
        super("the mutex \"" + name + "\" was lost while this thread held it: " + why);
    }
}
