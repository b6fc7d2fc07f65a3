package io.lockstep.node.rpc.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the signature of a JWT once, and not for each of its calls. Without the optimising compiler, that takes up to 2 ms of an
 * event loop. Whether the claims are still valid is for the caller to check each time. Any thread may call.
 */
final class VerifiedJwtCache {
    private static final int MAX_BYTES = 4 << 20;
    private static final int BYTES_PER_ENTRY = 512;
    /** The user's name is kept in the token and in its claims. */
    private static final int BYTES_PER_CHARACTER = 2;

    private final JwtKeys keys;
    private final Cache<String, JwtClaims> verified = CacheBuilder.newBuilder()
            .maximumWeight(MAX_BYTES)
            .<String, JwtClaims>weigher((token, claims) -> BYTES_PER_ENTRY + BYTES_PER_CHARACTER * token.length())
            .build();

    VerifiedJwtCache(JwtKeys keys) {
        this.keys = keys;
    }

    /**
     * Returns null unless the token is a JWT with the right signature.
     *
     * @throws ParseException if such a token has wrong claims
     */
    @Nullable
    JwtClaims claimsOf(String token) throws ParseException {
        JwtClaims known = verified.getIfPresent(token);
        if (known != null) {
            return known;
        }
        Map<String, Object> payload = verifiedPayload(token);
        if (payload == null) {
            return null;
        }
        JwtClaims claims = JwtClaims.of(payload);
        verified.put(token, claims);
        return claims;
    }

    private @Nullable Map<String, Object> verifiedPayload(String token) {
        try {
            SignedJWT signed = SignedJWT.parse(token);
            // Verify with the configured algorithm, never with one that the token names.
            return signed.getHeader().getAlgorithm().equals(keys.algorithm()) && signed.verify(keys.verifier())
                    ? signed.getPayload().toJSONObject()
                    : null;
        } catch (ParseException | JOSEException | RuntimeException forged) {
            return null;
        }
    }
}
