package io.lockstep.cli.keys;

import static io.lockstep.cli.input.JsonFields.require;

import com.google.protobuf.ByteString;
import io.lockstep.cli.input.JsonFields;
import io.lockstep.cli.input.JsonObjects;
import io.lockstep.cli.output.ExportedKey;
import io.lockstep.cli.output.Go;
import java.io.InputStream;
import java.util.Optional;

/** Reads the keys of a file of {@code kv export} one by one, also if an editor or Windows has saved it. */
final class ExportReader {
    /** The field of the line with which a failed export ends. */
    static final String INCOMPLETE = "incomplete";

    /** The longest lease that a server grants. */
    private static final long MAX_TTL_SECONDS = 9_000_000_000L;

    private final JsonObjects objects;
    private final ByteString prefix;
    private final ByteString newPrefix;

    /** @param prefix every key must have it, and gets {@code newPrefix} in its place */
    ExportReader(InputStream file, ByteString prefix, ByteString newPrefix) {
        this.objects = new JsonObjects(file);
        this.prefix = prefix;
        this.newPrefix = newPrefix;
    }

    /** The line of the last key, or of the mistake. */
    int line() {
        return objects.line();
    }

    /** @throws IllegalArgumentException with what is wrong in this {@link #line} */
    Optional<ExportedKey> next() {
        return objects.hasNext() ? Optional.of(key(objects.next())) : Optional.empty();
    }

    private ExportedKey key(JsonFields fields) {
        require(fields.bytes(INCOMPLETE).isEmpty(), "the export has failed here, and lacks keys; export again");
        ByteString key = fields.bytes("key").orElse(ByteString.EMPTY);
        Optional<ByteString> value = fields.bytes("value");
        long lease = fields.number("lease", 16);
        long ttl = fields.number("ttl", 10);
        require(fields.unread().isEmpty(), "\"kv export\" writes no field " + fields.unread());
        require(!key.isEmpty(), "\"key\" is missing or empty");
        require(value.isPresent(), "\"value\" is missing; write \"\" for an empty one");
        require((lease == 0) == (ttl == 0), "\"lease\" and \"ttl\" belong together; remove both for a key that stays");
        require(ttl <= MAX_TTL_SECONDS, "\"ttl\" is " + ttl + "; it may be " + MAX_TTL_SECONDS + " seconds at most");
        if (!key.startsWith(prefix)) {
            throw new IllegalArgumentException("the key " + Go.quote(key) + " lacks the prefix " + Go.quote(prefix));
        }
        ByteString renamed = newPrefix.concat(key.substring(prefix.size()));
        require(!renamed.isEmpty(), "the key is empty without its prefix");
        return new ExportedKey(renamed, value.orElseThrow(), lease, ttl);
    }
}
