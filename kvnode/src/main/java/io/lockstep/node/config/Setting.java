package io.lockstep.node.config;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One setting of a node. Its flag, its checks, its {@code --help} and its row in the docs are derived from this record.
 *
 * <p>Don't use this class in new programs. It is public only for compatibility.
 *
 * @param name the name of the flag, without dashes
 * @param kind how the value is written, and which values are allowed
 * @param standardText the default as a user would type it; null if there is no fixed default
 * @param standardWords describes in words a default that depends on other things; otherwise null
 * @param help one or more sentences for {@code --help}
 */
public record Setting<T>(
        String name,
        ValueKind<T> kind,
        @Nullable String standardText,
        @Nullable String standardWords,
        String help) {

    /** @throws ConfigException if the text is malformed, or the value is out of range */
    public T parse(String text) {
        T value = kind.read(name, text);
        check(value);
        return value;
    }

    /** @throws ConfigException if the value is out of range */
    public void check(T value) {
        if (!kind.isAllowed(value)) {
            throw ConfigException.of(name, kind.write(value), "is out of range: " + kind.allowed());
        }
    }

    /** Returns the default value. The setting must have a fixed default. */
    public T standard() {
        if (standardText == null) {
            throw new IllegalStateException("--" + name + " has no fixed default");
        }
        return parse(standardText);
    }

    /** Returns the default as {@code --help} and the docs show it. */
    public Optional<String> standardForPeople() {
        return Optional.ofNullable(standardWords != null ? standardWords : standardText);
    }

    /** Returns the help, followed by the allowed range. */
    public String description() {
        return kind.allowed().isEmpty() ? help : help + " " + kind.allowed() + ".";
    }
}
