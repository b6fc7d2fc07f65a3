package io.lockstep.client.internal.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.lockstep.client.Codec;
import io.lockstep.client.KeyValue;
import java.util.Arrays;
import java.util.Objects;

/**
 * Decodes a stored value, as text or by a user's codec. Programs catch the codec's own exception, so a failure is not wrapped: its key
 * is named by a suppressed exception, which stack traces show. Any thread.
 */
public final class ValueDecoder {
    private ValueDecoder() {}

    /** Decodes a name in a listing, which has no form for bytes. */
    public static String childName(ByteString name) {
        if (!name.isValidUtf8()) {
            throw new IllegalStateException("the name \"" + TextFormat.escapeBytes(name)
                    + "\" has bytes that are not UTF-8: use list() and keyBytes() for this prefix, or delete that key");
        }
        return name.toStringUtf8();
    }

    /** Decodes the key or its value. Other bytes than UTF-8 are refused, since writing the text back would destroy them. */
    public static String text(ByteString key, ByteString bytes) {
        if (!bytes.isValidUtf8()) {
            throw new IllegalStateException("the key \"" + key.toStringUtf8()
                    + "\" has bytes that are not UTF-8: use keyBytes(), valueBytes() or a Codec");
        }
        return bytes.toStringUtf8();
    }

    /** Refuses null, which a caller would mistake for a missing key. */
    public static <V> V decode(Codec<V> codec, ByteString key, ByteString value) {
        try {
            return Objects.requireNonNull(
                    codec.decode(value.toByteArray()),
                    () -> "the codec returned null for the key \"" + key.toStringUtf8() + "\"");
        } catch (Exception failure) { // Kotlin's functions throw checked exceptions too.
            // A codec may throw the same object each time, which must not grow.
            if (Arrays.stream(failure.getSuppressed()).noneMatch(UndecodableValue.class::isInstance)) {
                failure.addSuppressed(new UndecodableValue(key));
            }
            throw failure;
        }
    }

    /** Refuses a deletion, whose empty value a codec would reject with a misleading error, or accept. */
    public static <V> V decodeChange(Codec<V> codec, KeyValue after, boolean deleted) {
        if (deleted) {
            throw new IllegalStateException("the key \"" + after.keyBytes().toStringUtf8()
                    + "\" was deleted, so it has no value: check deleted() first");
        }
        return after.value(codec);
    }

    private static final class UndecodableValue extends RuntimeException {
        private static final long serialVersionUID = 1L;

        UndecodableValue(ByteString key) {
            super("cannot decode the value of the key \"" + key.toStringUtf8() + "\"", null, false, false);
        }
    }
}
