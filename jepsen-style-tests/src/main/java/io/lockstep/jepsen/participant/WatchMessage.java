package io.lockstep.jepsen.participant;

import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.history.KeyVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One response that a watch received, or the end of its stream. Saved histories hold the simple names of the subtypes,
 * so those must not change.
 */
sealed interface WatchMessage {
    /**
     * The server has created the watch.
     *
     * @param from the requested start revision; 0 means from now on
     * @param revision the current revision of the member that serves the watch
     */
    record Created(int node, long from, long revision) implements WatchMessage {}

    /** One response with events. */
    record Events(long revision, long nanos, List<ReceivedEvent> events) implements WatchMessage {
        public Events {
            events = List.copyOf(events);
        }
    }

    /** A progress notification: all events up to this revision have been sent. */
    record Progress(long revision) implements WatchMessage {}

    /** The server has cancelled the watch, while the stream stays open. */
    record Canceled(long compactRevision, String reason) implements WatchMessage {}

    /** The stream has ended, and the watch continues on another member. */
    record Broken(String error) implements WatchMessage {}

    /**
     * One event.
     *
     * @param before the previous version; null if there was none, or the watch did not ask for it
     */
    record ReceivedEvent(EventLog.Change change, @Nullable KeyVersion before) {}
}
