package io.lockstep.client;

/** The handle of a registered listener. Keep it only if you want to remove the listener early. */
public interface Registration extends AutoCloseable {
    /** Removes the listener, without blocking. A notification that is already running is not interrupted. */
    @Override
    void close();
}
