package io.lockstep.isolated;

import org.jspecify.annotations.Nullable;

/** Checks arguments before they reach the server, whose exception would not name them. */
final class Arguments {
    private Arguments() {}

    static <T> T notNull(@Nullable T value, String name) {
        if (value == null) {
            throw new IllegalArgumentException(name + " must not be null");
        }
        return value;
    }
}
