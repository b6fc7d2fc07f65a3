package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.call.ValueDecoder;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * A key below a shared prefix that several sites have written without knowing of each other's writes.
 *
 * @param keyBytes the key, without the prefix of the {@link Keyspace} that returned it
 * @param versions the writes that nobody has replaced, newest first. The order is the same at every site. The first
 *     version is the visible one, which reads and watches return
 */
public record Conflict(ByteString keyBytes, List<Version> versions) {
    public Conflict {
        versions = List.copyOf(versions);
    }

    /**
     * One write of the key: a put or a deletion.
     *
     * @param site the name of the site that made the write
     * @param time when the write was made. It is never earlier than a write that this site had already seen, so it may
     *     be ahead of the site's own clock
     * @param valueBytes the value; empty for a deletion
     * @param origin the random id of the site's history. Together with {@code number}, it identifies the version
     */
    public record Version(String site, Instant time, boolean deleted, ByteString valueBytes, long origin, long number) {
        /** Returns the value as text. */
        public String value() {
            return value(AsyncKeyspace.TEXT);
        }

        /** Returns the value as one of your own types. Check {@link #deleted} first. */
        public <V> V value(Codec<V> codec) {
            return requireNonNull(
                    codec.decode(valueBytes.toByteArray()), () -> "the codec returned null for the " + this);
        }

        /** Returns a readable summary without the value, like {@code put at b, 2026-03-01T14:05:09Z}. */
        @Override
        public String toString() {
            return (deleted ? "deletion" : "put") + " at " + site + ", " + time;
        }
    }

    /** Returns the key as text. */
    public String key() {
        return ValueDecoder.text(keyBytes, keyBytes);
    }

    /** Returns the distinct values as text, newest first. Deletions are left out. */
    public List<String> values() {
        return distinct().map(bytes -> ValueDecoder.text(keyBytes, bytes)).toList();
    }

    /** Like {@link #values()}, for values of one of your own types. */
    public <V> List<V> values(Codec<V> codec) {
        requireNonNull(codec, "codec");
        return distinct()
                .map(bytes -> ValueDecoder.decode(codec, keyBytes, bytes))
                .toList();
    }

    private Stream<ByteString> distinct() {
        return versions.stream()
                .filter(version -> !version.deleted())
                .map(Version::valueBytes)
                .distinct();
    }

    /** Returns the key and a summary of each version. */
    @Override
    public String toString() {
        return key() + " " + versions;
    }
}
