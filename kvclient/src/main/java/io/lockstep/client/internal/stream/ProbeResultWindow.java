package io.lockstep.client.internal.stream;

import io.lockstep.client.ConnectionState;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Optional;

/**
 * Derives the state of the connection from rounds of probes: it is the best result of the latest four rounds. So a
 * recovery shows at once, and the loss of one member or an election does not show at all.
 */
final class ProbeResultWindow {
    private static final int ROUNDS = 4;

    private final Deque<ConnectionState> results = new ArrayDeque<>();

    void add(ConnectionState result) {
        if (results.size() == ROUNDS) {
            results.removeFirst();
        }
        results.add(result);
    }

    /** Returns the state, or empty if there are fewer than four rounds and all have failed. */
    Optional<ConnectionState> state() {
        boolean known = results.size() == ROUNDS || results.contains(ConnectionState.CONNECTED);
        return known ? Optional.of(Collections.min(results)) : Optional.empty();
    }

    void clear() {
        results.clear();
    }
}
