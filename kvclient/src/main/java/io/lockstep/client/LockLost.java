package io.lockstep.client;

/**
 * A thread has lost its {@link Mutex} before it unlocked it, so another process may have held it at the same time. Transactions with the
 * condition {@link Mutex#held} were safe all the same.
 */
public final class LockLost extends IllegalMonitorStateException {
    private static final long serialVersionUID = 1L;

    LockLost(String name, String why) {
        super("the mutex \"" + name + "\" was lost while this thread held it: " + why);
    }
}
