package io.lockstep.client.jackson;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import io.lockstep.client.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Stores values as JSON, by Jackson 2. Throws an {@link UncheckedIOException} for a value or JSON that does not fit the type.
 *
 * <pre>{@code
 * Codec<Job> codec = JsonCodec.of(mapper, Job.class);
 * client.keys().put("jobs/1", new Job("sweep"), codec);
 * }</pre>
 *
 * @param <V> the application's type
 */
public final class JsonCodec<V> implements Codec<V> {
    private final ObjectWriter writer;
    private final ObjectReader reader;

    private JsonCodec(ObjectWriter writer, ObjectReader reader) {
        this.writer = writer;
        this.reader = reader;
    }

    /** Returns a codec for values of this class. */
    public static <V> JsonCodec<V> of(ObjectMapper mapper, Class<V> type) {
        return new JsonCodec<>(mapper.writerFor(type), mapper.readerFor(type));
    }

    /** Returns a codec for a generic type, such as {@code new TypeReference<List<Job>>() {}}. */
    public static <V> JsonCodec<V> of(ObjectMapper mapper, TypeReference<V> type) {
        return new JsonCodec<>(mapper.writerFor(type), mapper.readerFor(type));
    }

    @Override
    public byte[] encode(V value) {
        try {
            return writer.writeValueAsBytes(value);
        } catch (IOException unfit) {
            throw new UncheckedIOException(unfit);
        }
    }

    @Override
    public V decode(byte[] json) {
        try {
            return reader.readValue(json);
        } catch (IOException unfit) {
            throw new UncheckedIOException(unfit);
        }
    }
}
