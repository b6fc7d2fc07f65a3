package io.lockstep.client.internal.call;

import com.google.protobuf.ByteString;
import io.lockstep.client.Codec;
import java.util.Objects;

/** Runs a user's codec on a value that is to be stored or compared. Any thread. */
public final class ValueEncoder {
    private ValueEncoder() {}

    /** Refuses null, which many codecs would store as the text "null". */
    public static <V> ByteString encode(Codec<V> codec, ByteString key, V value) {
        Objects.requireNonNull(value, () -> "the value for \"" + key.toStringUtf8() + "\" is null");
        return ByteString.copyFrom(Objects.requireNonNull(
                codec.encode(value), () -> "the codec returned null for \"" + key.toStringUtf8() + "\""));
    }
}
