package io.lockstep.client.internal.queue;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Limits how many consumers of one queue handle search and claim at the same time. They all find the same candidates,
 * so any further consumer would only waste its calls. The others wait in the order of their arrival. Each of them is a
 * blocked thread, which bounds their number.
 *
 * <p>The lock is shared by the consumers' threads and the event loop.
 */
public final class ClaimLimiter {
    private final Set<DequeueCall> admitted = new HashSet<>();
    private final SequencedSet<DequeueCall> waiting = new LinkedHashSet<>();

    /** Returns whether the call may search now. Otherwise it waits until {@link #leave} returns it. */
    synchronized boolean enter(DequeueCall call) {
        boolean hasSpace = admitted.size() < DequeueCall.CANDIDATES;
        (hasSpace ? admitted : waiting).add(call);
        return hasSpace;
    }

    /** Removes the call, unless it has left already. Returns the call that takes its place, and may search now. */
    synchronized Optional<DequeueCall> leave(DequeueCall call) {
        waiting.remove(call);
        if (!admitted.remove(call) || waiting.isEmpty()) {
            return Optional.empty();
        }
        admitted.add(waiting.getFirst());
        return Optional.of(waiting.removeFirst());
    }
}
