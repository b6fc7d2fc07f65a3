package io.lockstep.client;

/** A running observation of an election. Thread safe. */
public final class Observer implements AutoCloseable {
    private final Runnable end;

    Observer(Runnable end) {
        this.end = end;
    }

    /** Ends the notifications. One that is running continues. */
    @Override
    public void close() {
        end.run();
    }
}
