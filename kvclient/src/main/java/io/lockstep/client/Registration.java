package io.lockstep.client;

/** A listener that was added. Keep this only if you want to remove the listener before its source is closed. */
public interface Registration extends AutoCloseable {
    /** Removes the listener, without blocking. A notification that is running continues. */
    @Override
    void close();
}
