package io.lockstep.node.rpc.auth;

import java.text.ParseException;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The claims of a JWT that a member checks. It ignores all others, as etcd does. Nimbus's own class would refuse a token for
 * the type of an unused claim, and its times overflow if an issuer writes nanoseconds.
 *
 * @param logIn the digest of the cluster id and the password hash. etcd neither writes nor reads it
 */
record JwtClaims(
        String user,
        long revision,
        @Nullable String logIn,
        OptionalDouble notBeforeSeconds,
        OptionalDouble expirySeconds) {
    static final String USER = "username";
    static final String REVISION = "revision";
    static final String LOG_IN = "login";
    static final int LOG_IN_BYTES = 16;

    /** Another issuer may use the claim's name for something else. */
    private static final Pattern DIGEST = Pattern.compile("[\\w-]{21}[AQgw]");

    /** @throws ParseException with a message that names the wrong claim, but not its value */
    static JwtClaims of(Map<String, Object> claims) throws ParseException {
        if (!(claims.get(USER) instanceof String user) || user.isEmpty()) {
            throw new ParseException("its claim " + USER + " is missing, or is not a text", 0);
        }
        if (!(claims.get(REVISION) instanceof Number revision)) {
            throw new ParseException("its claim " + REVISION + " is missing, or is not a number", 0);
        }
        String logIn = claims.get(LOG_IN) instanceof String text
                        && DIGEST.matcher(text).matches()
                ? text
                : null;
        return new JwtClaims(user, revision.longValue(), logIn, seconds(claims, "nbf"), seconds(claims, "exp"));
    }

    private static OptionalDouble seconds(Map<String, Object> claims, String name) throws ParseException {
        if (claims.get(name) instanceof Number seconds) {
            return OptionalDouble.of(seconds.doubleValue());
        }
        if (claims.containsKey(name)) {
            throw new ParseException("its claim " + name + " is not a number", 0);
        }
        return OptionalDouble.empty();
    }

    boolean hasBegun(long nowMillis) {
        return notBeforeSeconds.orElse(Double.NEGATIVE_INFINITY) * 1_000 <= nowMillis;
    }

    boolean hasExpired(long nowMillis) {
        return expirySeconds.orElse(Double.POSITIVE_INFINITY) * 1_000 <= nowMillis;
    }
}
