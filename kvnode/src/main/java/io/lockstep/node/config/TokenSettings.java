package io.lockstep.node.config;

import io.lockstep.proto.time.GoDuration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The kind of token that a client gets when it logs in: simple, JWT, or none.
 *
 * @param signMethod the algorithm that signs a JWT, such as RS256; empty for simple tokens
 * @param ttl how long a JWT is valid
 * @param enabled false if there are no tokens, so that nobody can log in with a password
 */
public record TokenSettings(
        Optional<String> signMethod,
        Optional<Path> publicKey,
        Optional<Path> privateKey,
        Duration ttl,
        boolean enabled) {
    /** The default lifetime of a JWT, as in etcd. */
    private static final Duration DEFAULT_TTL = Duration.ofMinutes(5);

    public static final TokenSettings SIMPLE =
            new TokenSettings(Optional.empty(), Optional.empty(), Optional.empty(), DEFAULT_TTL, true);

    /** The value that turns tokens off. etcd's is the empty text, which an unset variable in a template gives too. */
    static final String NONE = "none";

    private static final String SETTING = "auth-token";

    /**
     * Parses {@code none}, or etcd's format: {@code simple}, or {@code jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m}.
     *
     * @throws ConfigException if the text has none of these forms
     */
    public static TokenSettings parse(String text) {
        String[] parts = text.strip().split(",", -1);
        if (parts[0].equals("simple") && parts.length == 1) {
            return SIMPLE;
        }
        if (text.strip().equals(NONE)) {
            return new TokenSettings(Optional.empty(), Optional.empty(), Optional.empty(), DEFAULT_TTL, false);
        }
        if (!parts[0].equals("jwt")) {
            throw ConfigException.of(SETTING, text, "is neither \"simple\", \"none\" nor \"jwt,sign-method=...\"");
        }
        TokenSettings settings = SIMPLE;
        for (int i = 1; i < parts.length; i++) {
            settings = settings.with(parts[i]);
        }
        if (settings.signMethod().isEmpty()) {
            throw ConfigException.of(SETTING, text, "names no sign-method, such as sign-method=RS256");
        }
        return settings;
    }

    private TokenSettings with(String option) {
        int equals = option.indexOf('=');
        String value = option.substring(equals + 1);
        return switch (equals < 0 ? "" : option.substring(0, equals)) {
            case "sign-method" -> new TokenSettings(Optional.of(value), publicKey, privateKey, ttl, enabled);
            case "pub-key" -> new TokenSettings(signMethod, file(value), privateKey, ttl, enabled);
            case "priv-key" -> new TokenSettings(signMethod, publicKey, file(value), ttl, enabled);
            case "ttl" -> new TokenSettings(signMethod, publicKey, privateKey, duration(value), enabled);
            default ->
                throw ConfigException.of(SETTING, option, "is none of sign-method=, pub-key=, priv-key= and ttl=");
        };
    }

    private static Optional<Path> file(String name) {
        return name.isEmpty() ? Optional.empty() : Optional.of(Path.of(name));
    }

    /** As in etcd, an empty text and 0 mean the default. */
    private static Duration duration(String text) {
        return GoDuration.parseWithDays(text.isEmpty() ? "0" : text)
                .filter(ttl -> ttl.compareTo(GoDuration.LONGEST) < 0)
                .map(ttl -> ttl.isZero() ? DEFAULT_TTL : ttl)
                .orElseThrow(() -> ConfigException.of(SETTING, "ttl=" + text, "is not a time such as 5m or 1h30m"));
    }
}
