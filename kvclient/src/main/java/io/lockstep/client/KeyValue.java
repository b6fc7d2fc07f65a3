package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.call.ValueDecoder;

/**
 * A key with its value, as of one revision. {@link #key} and {@link #value} decode them as UTF-8, and throw
 * an {@link IllegalStateException} for other bytes.
 *
 * @param keyBytes the key, without the prefix of the {@link Keyspace} that returned it
 * @param valueBytes the value; empty for a deleted key
 * @param createRevision the revision that created the key
 * @param modRevision the revision that last changed the key
 * @param version how often the key was written since it was created; 0 for a deleted key
 * @param lease the id of the lease that the key is attached to, or 0 if there is none
 */
public record KeyValue(
        ByteString keyBytes, ByteString valueBytes, long createRevision, long modRevision, long version, long lease) {
    private static final int SHOWN_BYTES = 50;

    /** Converts etcd's message. */
    public static KeyValue of(io.lockstep.api.mvcc.KeyValue message) {
        return new KeyValue(
                message.getKey(),
                message.getValue(),
                message.getCreateRevision(),
                message.getModRevision(),
                message.getVersion(),
                message.getLease());
    }

    /** Returns the key as text. */
    public String key() {
        return ValueDecoder.text(keyBytes, keyBytes);
    }

    /** Returns the value as text. */
    public String value() {
        return ValueDecoder.text(keyBytes, valueBytes);
    }

    /** Returns the value as one of your own types. */
    public <V> V value(Codec<V> codec) {
        return ValueDecoder.decode(codec, keyBytes, valueBytes);
    }

    /** Returns a readable summary with at most 50 bytes of the value, like {@code jobs/1 = sweep (revision 42)}. */
    @Override
    public String toString() {
        String shown = valueBytes.size() <= SHOWN_BYTES
                ? valueBytes.toStringUtf8()
                : valueBytes.substring(0, SHOWN_BYTES).toStringUtf8() + "...";
        return keyBytes.toStringUtf8() + " = " + shown + " (revision " + modRevision + ")";
    }
}
