package io.lockstep.jepsen.client;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Response;

/** Sends actions to one node, each at most once. */
public interface ClientAdapter extends AutoCloseable {
    /** Blocks until the response or the deadline. */
    Response perform(Action action, long deadlineMillis) throws CallException;

    @Override
    void close();
}
