package io.lockstep.client.internal.queue;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One wait of the consumer that holds the permit, after its search has found no free item. It builds the watch's
 * request and interprets its events, without I/O.
 */
final class FreeItemWatch {
    private final QueueKeyLayout keys;
    private final ByteString permit;

    /** Written by the watch's thread. The thread that has started the watch may read it. */
    private volatile List<Event> relevant = List.of();

    FreeItemWatch(QueueKeyLayout keys, ByteString permit) {
        this.keys = keys;
        this.permit = permit;
    }

    WatchCreateRequest request(long fromRevision) {
        return WatchCreateRequest.newBuilder()
                .setKey(keys.watched().key())
                .setRangeEnd(keys.watched().end())
                .setStartRevision(fromRevision)
                .build();
    }

    /** Whether the events show a new item, a released item, or the loss of the permit. */
    boolean endsWait(List<Event> events) {
        Set<ByteString> finishedClaims = events.stream()
                .filter(event -> !isPut(event) && isOfItem(event))
                .map(event -> keys.claim(keys.id(event.getKv())))
                .collect(Collectors.toSet());
        relevant = events.stream()
                .filter(event -> {
                    ByteString key = event.getKv().getKey();
                    boolean released = key.startsWith(keys.claims()) && !finishedClaims.contains(key);
                    return isPut(event) ? isOfItem(event) : released || key.equals(permit);
                })
                .toList();
        return !relevant.isEmpty();
    }

    /** Returns the new item if it alone has ended the wait. No other item was free then, so it needs no search. */
    Optional<KeyValue> newItem() {
        List<Event> events = relevant;
        return events.size() == 1 && isPut(events.getFirst())
                ? Optional.of(events.getFirst().getKv())
                : Optional.empty();
    }

    private boolean isOfItem(Event event) {
        return event.getKv().getKey().startsWith(keys.items());
    }

    private static boolean isPut(Event event) {
        return event.getType() == Event.EventType.PUT;
    }
}
