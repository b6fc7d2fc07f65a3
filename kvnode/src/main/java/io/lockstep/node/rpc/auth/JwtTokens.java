package io.lockstep.node.rpc.auth;

import com.google.protobuf.ByteString;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.lockstep.api.auth.User;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.Principal;
import java.nio.ByteBuffer;
import java.text.ParseException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signed tokens (JWT) that name their user, so members need not store them. A token names the auth revision at which
 * its password was checked, and becomes invalid with the next change of users or roles.
 *
 * <p>The auth revision alone does not reveal that a token comes from another cluster with the same keys, or from this
 * cluster before it was restored from a backup. So a token also has a digest of the cluster id and of the user's salted
 * password hash.
 *
 * <p>A member without the private key may get its tokens from a service of the operator, which can't know that digest.
 * So it checks a token without the digest as etcd does.
 */
public final class JwtTokens implements AuthTokenProvider {
    private static final Logger LOG = LoggerFactory.getLogger(JwtTokens.class);
    private static final long MILLIS_PER_MINUTE = 60_000;

    private final AtomicLong explainedMinute = new AtomicLong(-1);
    private final JwtKeys keys;
    private final VerifiedJwtCache signatures;
    private final Duration ttl;
    private final LongSupplier wallMillis;
    private final long clusterId;

    public JwtTokens(JwtKeys keys, Duration ttl, LongSupplier wallMillis, long clusterId) {
        this.keys = keys;
        this.signatures = new VerifiedJwtCache(keys);
        this.ttl = ttl;
        this.wallMillis = wallMillis;
        this.clusterId = clusterId;
    }

    /**
     * Issues a token for the user.
     *
     * @param checked the users against which the password was verified
     * @throws KvException.Failed TOKENS_NOT_ISSUED_HERE if this member has only the public key
     */
    public String issue(String user, Permissions checked) {
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .claim(JwtClaims.USER, user)
                .claim(JwtClaims.REVISION, checked.revision())
                .claim(JwtClaims.LOG_IN, logIn(checked.user(user)))
                .expirationTime(new Date(wallMillis.getAsLong() + ttl.toMillis()))
                .build();
        SignedJWT token = new SignedJWT(new JWSHeader.Builder(keys.algorithm()).build(), claims);
        try {
            token.sign(keys.signer().orElseThrow(() -> new KvException.Failed(KvError.TOKENS_NOT_ISSUED_HERE)));
        } catch (JOSEException e) {
            throw new IllegalStateException("a token can't be signed", e);
        }
        return token.serialize();
    }

    private String logIn(@Nullable User user) {
        ByteString password = user == null ? ByteString.EMPTY : user.getPassword();
        byte[] digest = Sha256.of(ByteBuffer.allocate(Long.BYTES + password.size())
                .putLong(clusterId)
                .put(password.asReadOnlyByteBuffer())
                .array());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(digest, JwtClaims.LOG_IN_BYTES));
    }

    @Override
    public @Nullable Principal principal(String token, Permissions now) {
        try {
            JwtClaims claims = signatures.claimsOf(token);
            return claims == null ? null : principal(claims, now);
        } catch (ParseException wrongClaim) {
            return refuse(String.valueOf(wrongClaim.getMessage()));
        }
    }

    private @Nullable Principal principal(JwtClaims claims, Permissions now) {
        long nowMillis = wallMillis.getAsLong();
        Principal principal = new Principal(claims.user(), claims.revision());
        if (claims.hasExpired(nowMillis)) {
            // Our own tokens expire all the time, and their clients log in again.
            return claims.logIn() == null ? refuse("it has expired (exp, in seconds since 1970)") : null;
        }
        if (!claims.hasBegun(nowMillis)) {
            return refuse("it is not valid yet (nbf, in seconds since 1970)");
        }
        if (claims.logIn() == null && keys.signer().isEmpty()) {
            // No change of users would ever end a token with a future revision.
            return Long.compareUnsigned(claims.revision(), now.revision()) <= 0
                    ? principal
                    : refuse("its revision is above the auth revision, which is " + now.revision());
        }
        if (claims.expirySeconds().isPresent() && isOfThisCluster(principal, claims.logIn(), now)) {
            return principal;
        }
        return refuse(
                claims.logIn() == null
                        ? "it is from another issuer: to accept such tokens, remove priv-key from --auth-token"
                        : "it was issued by another cluster, or for another password");
    }

    /** The client gets only etcd's error, so the log gives the reason, at most once a minute. */
    private @Nullable Principal refuse(String reason) {
        long minute = wallMillis.getAsLong() / MILLIS_PER_MINUTE;
        if (explainedMinute.getAndSet(minute) != minute) {
            LOG.warn("refused a JWT with the right signature, because {}", reason);
        }
        return null;
    }

    private boolean isOfThisCluster(Principal principal, @Nullable String logIn, Permissions now) {
        int age = Long.compareUnsigned(now.revision(), principal.authRevision());
        if (age > 0) {
            return true; // the caller rejects a token with an old auth revision
        }
        return logIn != null && logIn.equals(logIn(now.user(principal.user())));
    }

    @Override
    public void onEvent(AuthEvent event) {
        // Signed tokens keep no state.
    }
}
