package io.lockstep.cli.keys;

import static io.lockstep.cli.input.JsonFields.require;

import com.google.protobuf.ByteString;
import io.lockstep.cli.input.JsonFields;
import io.lockstep.cli.input.JsonObjectReader;
import io.lockstep.cli.output.ExportedKey;
import io.lockstep.cli.output.GoStyleFormat;
import java.io.InputStream;
import java.util.Optional;

/** Reads the keys of a {@code kv export} file one by one. It accepts the encodings and line ends of Windows too. */
final class ExportReader {
    /** The longest lease that a server grants. */
    private static final long MAX_TTL_SECONDS = 9_000_000_000L;

    private final JsonObjectReader objects;
    private final ByteString prefix;
    private final ByteString newPrefix;

    /** @param prefix the prefix that every key must have; it is replaced by {@code newPrefix} */
    ExportReader(InputStream file, ByteString prefix, ByteString newPrefix) {
        this.objects = new JsonObjectReader(file);
        this.prefix = prefix;
        this.newPrefix = newPrefix;
    }

    /** Returns the line number of the last key that was read, or of the error. */
    int line() {
        return objects.line();
    }

    /** @throws IllegalArgumentException if the current {@link #line} is invalid */
    Optional<ExportedKey> next() {
        return objects.hasNext() ? Optional.of(key(objects.next())) : Optional.empty();
    }

    private ExportedKey key(JsonFields fields) {
        // Releases up to 0.8.0 end a failed export with this field.
        require(fields.bytes("incomplete").isEmpty(), "the export has failed here, and lacks keys; export again");
        ByteString key = fields.bytes("key").orElse(ByteString.EMPTY);
        Optional<ByteString> value = fields.bytes("value");
        long lease = fields.number("lease", 16);
        long ttl = fields.number("ttl", 10);
        require(fields.unread().isEmpty(), "\"kv export\" writes no field " + fields.unread());
        require(!key.isEmpty(), "\"key\" is missing or empty");
        require(value.isPresent(), "\"value\" is missing; write \"\" for an empty one");
        require(
                (lease == 0) == (ttl == 0),
                "\"lease\" and \"ttl\" belong together; if the lease had ended before the export, delete the line or"
                        + " add a \"ttl\" in seconds; remove both for a key that never expires");
        require(ttl <= MAX_TTL_SECONDS, "\"ttl\" is " + ttl + "; it may be " + MAX_TTL_SECONDS + " seconds at most");
        if (!key.startsWith(prefix)) {
            throw new IllegalArgumentException(
                    "the key " + GoStyleFormat.quote(key) + " lacks the prefix " + GoStyleFormat.quote(prefix));
        }
        ByteString renamed = newPrefix.concat(key.substring(prefix.size()));
        require(!renamed.isEmpty(), "the key is empty without its prefix");
        return new ExportedKey(renamed, value.orElseThrow(), lease, ttl);
    }
}
