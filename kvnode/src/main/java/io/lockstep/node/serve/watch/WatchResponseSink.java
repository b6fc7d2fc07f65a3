package io.lockstep.node.serve.watch;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.state.mvcc.ReadView;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Receives the responses of one watch stream. The watch thread calls these methods, so they must not block. */
public interface WatchResponseSink {
    /**
     * Returns whether events may be sent now. After false, the sink calls {@link WatchStream#onReady} once they may.
     */
    boolean isReady();

    /** Sends a response with the given revision in its header. */
    void send(WatchResponse.Builder response, long revision);

    /** Sends the responses with these events, which other watchers may get too. */
    default void send(WatchResponse.Builder response, long revision, SharedEvents events) {
        events.sendTo(this, response, revision);
    }

    /** Returns where the encoded events wait for the client, or null if the sink does not keep them. */
    default @Nullable ResponseBacklog backlog() {
        return null;
    }

    /**
     * Returns a key that is equal for all streams of one connection. Those streams have a single, common share of the
     * memory.
     */
    default Object connection() {
        return this;
    }

    /** Signals that the {@link #backlog} was discarded, because the client does not read and others need the memory. */
    default void onStalled() {}

    /**
     * Returns why the client may not watch these keys under the view's permissions, or empty if it may. Called when a watch
     * is created, and again whenever users or roles have changed.
     */
    default Optional<String> denial(ByteString key, ByteString rangeEnd, ReadView view) {
        return Optional.empty();
    }

    /** Ends the stream with an error. */
    void fail(Throwable failure);
}
