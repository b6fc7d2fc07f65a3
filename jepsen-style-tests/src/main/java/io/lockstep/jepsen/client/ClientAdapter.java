package io.lockstep.jepsen.client;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Answer;

/** Sends actions to one node, each at most once. */
public interface ClientAdapter extends AutoCloseable {
    /** Blocks until the answer or the deadline. */
    Answer perform(Action action, long deadlineMillis) throws CallException;

    @Override
    void close();
}
