package io.lockstep.node.serve.watch;

import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.mvcc.ChangeStamp;
import io.lockstep.node.state.mvcc.KeyChange;
import io.lockstep.node.state.mvcc.StoredKeyValue;
import org.jspecify.annotations.Nullable;

/**
 * Converts a change of a key into an event of the watch API. The event is built once, and shared by all watchers that
 * receive it. Only the watch thread uses this class.
 */
final class WatchEvent {
    private final KeyChange change;
    /** The message with and without the previous version, and with and without the stamp. */
    private final @Nullable Event[] forms = new Event[4];

    WatchEvent(KeyChange change) {
        this.change = change;
    }

    KeyChange change() {
        return change;
    }

    long revision() {
        return change.revision();
    }

    boolean isDeletion() {
        return change.put() == null;
    }

    Event message(Watcher watcher) {
        StoredKeyValue previous = watcher.previous ? change.previous() : null;
        int form = (previous == null ? 0 : 1) + (watcher.stamps ? 2 : 0);
        Event built = forms[form];
        if (built == null) {
            built = build(previous, watcher.stamps ? change.stamp() : ChangeStamp.UNKNOWN);
            forms[form] = built;
        }
        return built;
    }

    private Event build(@Nullable StoredKeyValue previous, ChangeStamp stamp) {
        Event.Builder event = Event.newBuilder().setTimeMillis(stamp.millis()).setAuthor(stamp.author());
        KeyValue put = change.put();
        if (put == null) {
            event.setType(Event.EventType.DELETE)
                    .setKv(KeyValue.newBuilder().setKey(change.key()).setModRevision(change.revision()));
        } else {
            event.setKv(put);
        }
        return (previous == null ? event : event.setPrevKv(previous.message())).build();
    }
}
