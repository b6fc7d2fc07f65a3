package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.internal.call.Caller;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Batches one client's additions to its counters. One transaction at a time is in flight for each counter; additions
 * that arrive meanwhile wait, and share the next transaction. Thread safe.
 */
public final class Additions {
    /** For each counter with a transaction in flight, the additions that wait for the next transaction. */
    private final Map<Place, List<Addition>> waiting = new HashMap<>();

    /**
     * Where a counter is stored.
     *
     * @param name the counter's name in messages
     * @param marks the key prefix of the counter's {@link Mark}s
     */
    public record Place(ByteString key, String name, ByteString marks) {
        /**
         * @throws DefiniteFailure if the stored value is not a number
         */
        public long number(Caller caller, ByteString value) {
            try {
                return Long.parseLong(value.toStringUtf8());
            } catch (NumberFormatException other) {
                throw refusal(caller, "is not a number: \"" + value.toStringUtf8() + "\"");
            }
        }

        ClientException refusal(Caller caller, String why) {
            return caller.refusal(Status.Code.FAILED_PRECONDITION, "the counter " + name + " " + why);
        }
    }

    /** One pending addition. Its future completes on the event loop. */
    record Addition(long delta, CompletableFuture<Sum> sum) {}

    /** The counter's value after an addition, and the revision of that write. */
    public record Sum(long number, long revision) {}

    public CompletableFuture<Sum> add(OnceCaller once, Place place, long delta) {
        if (once.caller().channels().isClosed()) {
            return CompletableFuture.failedFuture(once.caller().closed());
        }
        Addition addition = new Addition(delta, new CompletableFuture<>());
        OnceTxn.endWithClient(once.caller(), addition.sum());
        synchronized (this) {
            List<Addition> others = waiting.get(place);
            if (others != null) {
                others.add(addition);
                return addition.sum();
            }
            waiting.put(place, new ArrayList<>());
        }
        new Adding(once, place, this).start(List.of(addition));
        return addition.sum();
    }

    /** Removes and returns the additions that are waiting for this counter. */
    synchronized List<Addition> take(Place place) {
        List<Addition> taken = waiting.getOrDefault(place, List.of());
        waiting.put(place, new ArrayList<>());
        return taken;
    }

    /**
     * Like {@link #take}. If no addition is waiting, the counter becomes idle, and the next addition starts a new
     * batch.
     */
    synchronized List<Addition> takeOrEnd(Place place) {
        List<Addition> taken = take(place);
        if (taken.isEmpty()) {
            waiting.remove(place);
        }
        return taken;
    }
}
