package io.lockstep.client;

import io.lockstep.api.mvcc.Event;
import java.util.Optional;

/**
 * A change of one key that a watch has seen.
 *
 * @param keyValue the key as the change left it; a deleted one has no value
 * @param deleted whether the change deleted the key, or it ended with its lease
 * @param previous the key before the change, for a {@link Replica} and with {@link WatchOptions#previous}. It is empty if the key did not
 *     exist, or if that revision is compacted
 */
public record WatchEvent(KeyValue keyValue, boolean deleted, Optional<KeyValue> previous) {
    /** Converts etcd's message. */
    public static WatchEvent of(Event event) {
        return new WatchEvent(
                KeyValue.of(event.getKv()),
                event.getType() == Event.EventType.DELETE,
                event.hasPrevKv() ? Optional.of(KeyValue.of(event.getPrevKv())) : Optional.empty());
    }

    /** The key as text. */
    public String key() {
        return keyValue.key();
    }

    /** The new value as text; empty for a deleted key. */
    public String value() {
        return keyValue.value();
    }

    /** The revision of the change. All changes of one transaction have the same. */
    public long revision() {
        return keyValue.modRevision();
    }
}
