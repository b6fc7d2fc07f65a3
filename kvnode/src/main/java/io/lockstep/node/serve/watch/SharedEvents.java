package io.lockstep.node.serve.watch;

import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Events that are shared by all watchers that receive them. An instance contains the events of either a single response
 * or a <em>run</em>, which is a sequence of responses with one revision each. A stream queues a whole run as one item.
 *
 * <p>Only the watch thread uses this class. Connections keep only the result of {@link #encoded}.
 */
public final class SharedEvents {
    private final List<Event> messages;
    private final List<List<Event>> responses = new ArrayList<>(1);
    private @Nullable List<EncodedEvents> encoded;

    /** @param perRevision whether each revision gets a response of its own */
    SharedEvents(List<Event> messages, boolean perRevision) {
        this.messages = messages;
        int from = 0;
        for (int end = 1; perRevision && end < messages.size(); end++) {
            if (revisionOf(messages.get(end)) != revisionOf(messages.get(from))) {
                responses.add(messages.subList(from, end));
                from = end;
            }
        }
        responses.add(messages.subList(from, messages.size()));
    }

    public List<Event> messages() {
        return messages;
    }

    /** Returns the events of each response. */
    public List<EncodedEvents> encoded() {
        if (encoded == null) {
            encoded = responses.stream().map(SharedEvents::encode).toList();
        }
        return encoded;
    }

    private static EncodedEvents encode(List<Event> events) {
        byte[] protobuf =
                WatchResponse.newBuilder().addAllEvents(events).build().toByteArray();
        return new EncodedEvents(protobuf, revisionOf(events.get(0)));
    }

    /** Sends whole messages, the last of them with this revision in its header. */
    void sendTo(WatchResponseSink sink, WatchResponse.Builder response, long revision) {
        int last = responses.size() - 1;
        for (List<Event> events : responses.subList(0, last)) {
            sink.send(response.clone().clearFragment().addAllEvents(events), revisionOf(events.get(0)));
        }
        sink.send(response.addAllEvents(responses.get(last)), revision);
    }

    private static long revisionOf(Event event) {
        return event.getKv().getModRevision();
    }
}
