package io.lockstep.client;

import io.lockstep.client.internal.stream.ElectionStream;

/** A running observation of an election. Its listener is notified of each value once. Thread safe. */
public final class Observer implements AutoCloseable {
    private final ElectionStream stream;

    Observer(ElectionStream stream) {
        this.stream = stream;
    }

    /** Ends the notifications. One that runs at present continues. */
    @Override
    public void close() {
        stream.close();
    }
}
