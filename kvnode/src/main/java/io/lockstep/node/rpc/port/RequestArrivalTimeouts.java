package io.lockstep.node.rpc.port;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends calls whose request does not arrive by their deadline, because each counts against the limit on open calls. Any
 * thread may call; one thread ticks.
 */
final class RequestArrivalTimeouts {
    private static final Logger LOG = LoggerFactory.getLogger(RequestArrivalTimeouts.class);

    /** A call that waits for its request. Compared by identity. */
    interface Waiting {
        /** The call's deadline, on the clock of {@link System#nanoTime}. */
        long deadlineNanos();

        /** Ends the call, because its deadline has passed. */
        void late();
    }

    /** The waiting calls, oldest first. A tick stops at the first call that is not overdue. */
    private final Set<Waiting> calls = new LinkedHashSet<>();

    void await(Waiting call) {
        synchronized (calls) {
            calls.add(call);
        }
    }

    /**
     * Removes the call from the waiting ones. If several threads try this, only the first gets true, and that thread
     * handles the call.
     */
    boolean take(Waiting call) {
        synchronized (calls) {
            return calls.remove(call);
        }
    }

    /** @param nowNanos on the clock of {@link System#nanoTime} */
    void onTick(long nowNanos) {
        List<Waiting> late = new ArrayList<>();
        synchronized (calls) {
            Iterator<Waiting> oldest = calls.iterator();
            while (oldest.hasNext()) {
                Waiting call = oldest.next();
                if (call.deadlineNanos() - nowNanos > 0) {
                    break;
                }
                oldest.remove();
                late.add(call);
            }
        }
        for (Waiting call : late) {
            try {
                call.late();
            } catch (RuntimeException e) {
                LOG.warn("a call could not be ended", e);
            }
        }
    }
}
