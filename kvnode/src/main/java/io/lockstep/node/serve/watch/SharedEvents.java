package io.lockstep.node.serve.watch;

import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of one response, for all watchers that get it. Watch thread only; connections keep {@link #encoded}. */
public final class SharedEvents {
    private final List<Event> messages;
    private @Nullable EncodedEvents encoded;

    SharedEvents(List<Event> messages) {
        this.messages = messages;
    }

    public List<Event> messages() {
        return messages;
    }

    public EncodedEvents encoded() {
        if (encoded == null) {
            encoded = new EncodedEvents(
                    WatchResponse.newBuilder().addAllEvents(messages).build().toByteArray());
        }
        return encoded;
    }
}
