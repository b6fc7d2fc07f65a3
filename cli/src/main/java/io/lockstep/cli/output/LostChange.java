package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.Event.EventType;
import io.lockstep.api.mvcc.KeyValue;
import java.util.Optional;

/**
 * A change that the leading site never received, as one line of JSON. Bytes that are not text are in {@code key_base64}
 * and so on.
 *
 * @param now the key after the change; empty if it was deleted
 * @param previous the key before the change; empty if it did not exist, or if that is unknown
 * @param previousUnknown whether the key existed, but its value has been compacted
 */
public record LostChange(
        Revision revision, ByteString key, Optional<Value> now, Optional<Value> previous, boolean previousUnknown) {
    /**
     * @param number 0 if it is unknown
     * @param changes how many keys the revision changed; 0 if that is unknown
     * @param expired whether the revision is the end of a lease
     */
    public record Revision(long number, int changes, boolean expired) {}

    /** @param lease 0 if the key has none */
    public record Value(ByteString bytes, long lease) {
        public static Value of(KeyValue key) {
            return new Value(key.getValue(), key.getLease());
        }
    }

    /** @param event from a watch with previous values */
    public static LostChange of(Revision revision, Event event) {
        return new LostChange(
                revision,
                event.getKv().getKey(),
                event.getType() == EventType.DELETE ? Optional.empty() : Optional.of(Value.of(event.getKv())),
                event.hasPrevKv() ? Optional.of(Value.of(event.getPrevKv())) : Optional.empty(),
                false);
    }

    public void print(OutputBuffer out) {
        JsonObjectBuilder json = new JsonObjectBuilder()
                .number("revision", revision.number())
                .text("type", now.isPresent() ? "PUT" : "DELETE");
        json.textOrBytes("key", key);
        now.ifPresent(value -> add(json, "", value));
        previous.ifPresent(value -> add(json, "previous_", value));
        json.flag("previous_unknown", previousUnknown).flag("expired", revision.expired());
        json.number("changes_in_revision", revision.changes() > 1 ? revision.changes() : 0);
        out.line(json.toString());
    }

    private static void add(JsonObjectBuilder json, String prefix, Value value) {
        json.textOrBytes(prefix + "value", value.bytes());
        json.text(prefix + "lease", value.lease() == 0 ? "" : Long.toHexString(value.lease()));
    }
}
