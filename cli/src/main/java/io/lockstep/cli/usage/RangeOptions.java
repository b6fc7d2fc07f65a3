package io.lockstep.cli.usage;

import io.lockstep.client.KeyRange;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that extend a single key to a range. */
public final class RangeOptions {
    @Option(names = "--prefix", description = "Select all keys that begin with KEY.")
    public boolean prefix;

    @Option(names = "--from-key", description = "Select KEY and all keys after it.")
    public boolean fromKey;

    public void check(@Nullable String end) {
        if (prefix && fromKey) {
            throw CommandFailed.usage("--prefix and --from-key exclude each other: choose one");
        }
        if (end != null && (prefix || fromKey)) {
            throw CommandFailed.usage(
                    "with " + (prefix ? "--prefix" : "--from-key") + " give one key, without an end of the range");
        }
    }

    /** Also rejects an empty key, unless {@code --prefix} or {@code --from-key} makes it mean all keys. */
    public void check(String key, @Nullable String end) {
        check(end);
        if (key.isEmpty() && !prefix && !fromKey) {
            throw CommandFailed.usage("the key is empty: give a key, or --prefix or --from-key for all keys");
        }
    }

    /** Whether only one key is selected. */
    public boolean isSingle(@Nullable String end) {
        return !prefix && !fromKey && end == null;
    }

    public KeyRange of(String key, @Nullable String end) {
        if (prefix) {
            return KeyRange.prefix(RawArgumentBytes.of(key));
        }
        if (fromKey) {
            return KeyRange.from(RawArgumentBytes.of(key));
        }
        return end == null
                ? KeyRange.single(RawArgumentBytes.of(key))
                : KeyRange.between(RawArgumentBytes.of(key), RawArgumentBytes.of(end));
    }
}
