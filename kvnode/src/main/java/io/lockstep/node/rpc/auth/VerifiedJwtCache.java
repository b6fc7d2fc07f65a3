package io.lockstep.node.rpc.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the signature of a JWT once, and not for each of its calls. Without the optimising compiler, that takes up to 2 ms of an
 * event loop. Whether the claims are still valid is for the caller to check each time. Any thread may call.
 */
final class VerifiedJwtCache {
    private static final int MAX_BYTES = 4 << 20;
    private static final int BYTES_PER_ENTRY = 512;
    /** The parsed claims take several times the space of their text. */
    private static final int BYTES_PER_CHARACTER = 4;

    private final JwtKeys keys;
    private final Cache<String, JWTClaimsSet> verified = CacheBuilder.newBuilder()
            .maximumWeight(MAX_BYTES)
            .<String, JWTClaimsSet>weigher((token, claims) -> BYTES_PER_ENTRY + BYTES_PER_CHARACTER * token.length())
            .build();

    VerifiedJwtCache(JwtKeys keys) {
        this.keys = keys;
    }

    /** Returns null if the signature is wrong. */
    @Nullable
    JWTClaimsSet claimsOf(String token) throws ParseException, JOSEException {
        JWTClaimsSet known = verified.getIfPresent(token);
        if (known != null) {
            return known;
        }
        SignedJWT signed = SignedJWT.parse(token);
        // Verify with the configured algorithm, never with one that the token names.
        if (!signed.getHeader().getAlgorithm().equals(keys.algorithm()) || !signed.verify(keys.verifier())) {
            return null;
        }
        JWTClaimsSet claims = signed.getJWTClaimsSet();
        verified.put(token, claims);
        return claims;
    }
}
