package io.lockstep.client;

/** A running observation of an election. Thread safe. */
public final class Observer implements AutoCloseable {
    private final Runnable end;

    Observer(Runnable end) {
        this.end = end;
    }

    /** Stops the notifications. A notification that is already running is not interrupted. */
    @Override
    public void close() {
        end.run();
    }
}
