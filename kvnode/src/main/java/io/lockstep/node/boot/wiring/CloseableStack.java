package io.lockstep.node.boot.wiring;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open parts of a node. They close in reverse order of opening, so no part ever uses one that is closed. This
 * object is used first by the thread that starts the node, and later, under the node's lock, by the thread that closes
 * it.
 */
final class CloseableStack {
    private static final Logger LOG = LoggerFactory.getLogger(CloseableStack.class);

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    <P extends AutoCloseable> P opened(P part) {
        parts.push(part);
        return part;
    }

    /** Closes every part that was opened after {@code last}. */
    void closeAfter(AutoCloseable last) {
        while (!parts.isEmpty() && parts.peek() != last) {
            close(parts.pop());
        }
    }

    void closeAll() {
        while (!parts.isEmpty()) {
            close(parts.pop());
        }
    }

    private static void close(AutoCloseable part) {
        try {
            part.close();
        } catch (Exception e) {
            LOG.warn("{} did not close cleanly", part.getClass().getSimpleName(), e);
        }
    }
}
