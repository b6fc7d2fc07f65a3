package io.lockstep.node.config;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown if a setting is invalid. The message is one line that names the setting, its value and what is allowed. */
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
        String shown =
                String.valueOf(value).replaceAll("://[^,]*@", "://***@"); // Hide the password that a URL may contain.
        return new ConfigException("--" + setting + ": \"" + shown + "\" " + what, setting);
    }

    /**
     * Returns the name of the invalid setting without dashes, or empty if the error is not about one setting's value.
     */
    public Optional<String> setting() {
        return Optional.ofNullable(setting);
    }
}
