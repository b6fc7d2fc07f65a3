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
 * What one client adds to its counters. One transaction at a time is in flight for a counter; additions that are made
 * meanwhile wait, and share the next one. Any thread.
 */
public final class Additions {
    /** Has an entry for each counter with a transaction in flight: what waits for the next one. */
    private final Map<Place, List<Addition>> waiting = new HashMap<>();

    /**
     * Where a counter is stored.
     *
     * @param name as messages show it
     * @param marks what the keys of its marks begin with
     */
    public record Place(ByteString key, String name, ByteString marks) {
        /** @throws DefiniteFailure if the stored value is no number */
        public long number(Caller caller, ByteString value) {
            try {
                return Long.parseLong(value.toStringUtf8());
            } catch (NumberFormatException other) {
                throw refusal(caller, "is no number, but \"" + value.toStringUtf8() + "\"");
            }
        }

        ClientException refusal(Caller caller, String why) {
            return caller.refusal(Status.Code.FAILED_PRECONDITION, "the counter " + name + " " + why);
        }
    }

    /** One call. Its future completes on the event loop. */
    record Addition(long delta, CompletableFuture<Sum> sum) {}

    /**
     * The number after an addition.
     *
     * @param revision of the store by then
     */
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

    /** Those that have waited so far. */
    synchronized List<Addition> take(Place place) {
        List<Addition> taken = waiting.getOrDefault(place, List.of());
        waiting.put(place, new ArrayList<>());
        return taken;
    }

    /** The same, and if there are none, the next addition starts by itself. */
    synchronized List<Addition> takeOrEnd(Place place) {
        List<Addition> taken = take(place);
        if (taken.isEmpty()) {
            waiting.remove(place);
        }
        return taken;
    }
}
