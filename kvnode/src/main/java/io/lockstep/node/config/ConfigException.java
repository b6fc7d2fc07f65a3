package io.lockstep.node.config;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A setting is wrong. The message is one line for a person: which, its value, why, and what is allowed. */
public final class ConfigException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final @Nullable String setting;

    public ConfigException(String message) {
        this(message, null);
    }

    private ConfigException(String message, @Nullable String setting) {
        super(message);
        this.setting = setting;
    }

    static ConfigException of(String setting, Object value, String what) {
        String shown = String.valueOf(value).replaceAll("://[^,]*@", "://***@"); // a URL may hold a password
        return new ConfigException("--" + setting + ": \"" + shown + "\" " + what, setting);
    }

    /** The one that is wrong, without dashes; empty: several do not fit together. */
    public Optional<String> setting() {
        return Optional.ofNullable(setting);
    }
}
