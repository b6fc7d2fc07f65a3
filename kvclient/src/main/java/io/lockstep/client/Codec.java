package io.lockstep.client;

import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/**
 * Converts an application's values to bytes and back. If it throws, the call fails with that exception. If a
 * stored value can't be decoded, the stack trace also names its key, in a suppressed exception. Neither a value nor its
 * bytes may be null.
 *
 * <pre>{@code
 * Codec<Duration> codec = Codec.ofText(Duration::toString, Duration::parse);
 * keys.put("timeout", Duration.ofSeconds(5), codec);
 * }</pre>
 *
 * @param <V> the application's type
 */
public interface Codec<V> {
    /** Returns the bytes to store. */
    byte[] encode(V value);

    /** Returns the value of these stored bytes. */
    V decode(byte[] bytes);

    /**
     * Returns a codec for values that have a text form, such as numbers, dates and enums. The text is stored as UTF-8.
     */
    static <V> Codec<V> ofText(Function<V, String> write, Function<String, V> read) {
        return new Codec<>() {
            @Override
            public byte[] encode(V value) {
                return write.apply(value).getBytes(StandardCharsets.UTF_8);
            }

            @Override
            public V decode(byte[] bytes) {
                if (!UnsafeByteOperations.unsafeWrap(bytes).isValidUtf8()) {
                    throw new IllegalStateException("the value is not UTF-8: use a Codec that keeps its bytes");
                }
                return read.apply(new String(bytes, StandardCharsets.UTF_8));
            }
        };
    }
}
