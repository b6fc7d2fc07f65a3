package io.lockstep.node.rpc.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.lockstep.node.state.auth.KnownUsers;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.Principal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.Base64;
import java.util.Date;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JwtTokensTest {
    private static final String SECRET = "a secret that is long enough for every one of HS256, HS384, HS512: 64 bytes";

    private static final Permissions USERS = KnownUsers.at(7, "ann", "as stored", "root", "as stored too");

    /** One for all, since making it takes most of a second. */
    private static KeyPair rsa;

    @BeforeAll
    static void makeSlowKey() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        rsa = generator.generateKeyPair();
    }

    @TempDir
    Path dir;

    private long nowMillis = 1_000_000_000_000L;

    private JwtTokens tokens(String method) throws Exception {
        return tokens(keys(method), 1);
    }

    private JwtTokens tokens(JwtKeys keys, long clusterId) {
        return new JwtTokens(keys, Duration.ofMinutes(5), () -> nowMillis, clusterId);
    }

    private JwtKeys keys(String method) throws Exception {
        if (method.startsWith("HS")) {
            return JwtKeys.load(method, null, Files.writeString(dir.resolve("secret"), SECRET));
        }
        KeyPair pair = method.equals("EdDSA")
                ? KeyPairGenerator.getInstance("Ed25519").generateKeyPair()
                : method.startsWith("ES") ? ellipticPair(method) : rsa;
        Path pub = pem("PUBLIC KEY", pair.getPublic().getEncoded());
        return JwtKeys.load(method, pub, pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
    }

    private static KeyPair ellipticPair(String method) throws Exception {
        String curve = method.equals("ES512") ? "secp521r1" : method.equals("ES384") ? "secp384r1" : "secp256r1";
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(curve));
        return generator.generateKeyPair();
    }

    @Test
    void token_usedAgain_isVerifiedOnce_andStillExpires() throws Exception {
        JwtKeys real = keys("HS256");
        AtomicInteger verifications = new AtomicInteger();
        MACVerifier counting = new MACVerifier(SECRET) {
            @Override
            public boolean verify(JWSHeader header, byte[] content, Base64URL signature) throws JOSEException {
                verifications.incrementAndGet();
                return super.verify(header, content, signature);
            }
        };
        JwtTokens tokens = tokens(new JwtKeys(real.algorithm(), counting, real.signer()), 1);
        String token = tokens.issue("ann", USERS);

        assertThat(tokens.principal(token, USERS)).isNotNull().isEqualTo(tokens.principal(token, USERS));
        assertThat(verifications).hasValue(1);

        nowMillis += Duration.ofMinutes(6).toMillis();
        assertThat(tokens.principal(token, USERS)).isNull();
    }

    private Path pem(String type, byte[] der) throws IOException {
        return Files.writeString(
                dir.resolve(type.replace(' ', '-')),
                "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + type
                        + "-----\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HS256", "HS512", "RS256", "RS512", "PS256", "PS384", "ES256", "ES384", "ES512", "EdDSA"})
    void token_issued_isAccepted(String method) throws Exception {
        JwtTokens tokens = tokens(method);
        assertThat(tokens.principal(tokens.issue("ann", USERS), USERS)).isEqualTo(new Principal("ann", 7));
    }

    @Test
    void token_expired_isRefused() throws Exception {
        JwtTokens tokens = tokens("HS256");
        String token = tokens.issue("ann", USERS);
        nowMillis += Duration.ofMinutes(5).toMillis();
        assertThat(tokens.principal(token, USERS)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RS256", "EdDSA"})
    void token_changed_isRefused(String method) throws Exception {
        JwtTokens tokens = tokens(method);
        String[] parts = tokens.issue("ann", USERS).split("\\.", -1);
        String claims = new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8);
        String root = Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(claims.replace("ann", "root").getBytes(StandardCharsets.UTF_8));
        assertThat(tokens.principal(parts[0] + "." + root + "." + parts[2], USERS))
                .isNull();
        assertThat(tokens.principal(parts[0] + "." + parts[1] + ".", USERS)).isNull();
        assertThat(tokens.principal("no token at all", USERS)).isNull();
    }

    /** A token must not choose how it is verified: "none", or the public key taken for the secret of an HMAC. */
    @Test
    void token_ofAnotherAlgorithm_isRefused() throws Exception {
        JwtTokens tokens = tokens("RS256");
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .claim("username", "root")
                .claim("revision", 7)
                .expirationTime(new Date(nowMillis + 60_000))
                .build();
        assertThat(tokens.principal(new PlainJWT(claims).serialize(), USERS)).isNull();
        SignedJWT confused = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims);
        confused.sign(new MACSigner(Files.readAllBytes(dir.resolve("PUBLIC-KEY"))));
        assertThat(tokens.principal(confused.serialize(), USERS)).isNull();
    }

    @Test
    void token_withoutEnd_isRefused() throws Exception {
        JwtTokens tokens = tokens("HS256");
        SignedJWT endless = new SignedJWT(
                new JWSHeader(JWSAlgorithm.HS256),
                new JWTClaimsSet.Builder()
                        .claim("username", "root")
                        .claim("revision", 7)
                        .build());
        endless.sign(new MACSigner(SECRET.getBytes(StandardCharsets.UTF_8)));
        assertThat(tokens.principal(endless.serialize(), USERS)).isNull();
    }

    /** After a restore the revisions of before are ahead: a token from then must not outlive its password. */
    @Test
    void token_ofAnotherPasswordOfTheSameUser_isRefused() throws Exception {
        JwtTokens tokens = tokens("HS256");
        String token = tokens.issue("ann", KnownUsers.at(20, "ann", "as stored"));
        assertThat(tokens.principal(token, USERS)).isEqualTo(new Principal("ann", 20));
        assertThat(tokens.principal(token, KnownUsers.at(8, "ann", "changed"))).isNull();
        assertThat(tokens.principal(token, KnownUsers.at(20, "ann", "changed"))).isNull();
        assertThat(tokens.principal(token, KnownUsers.at(8))).isNull();
        // Older than the last change: told apart, so that its client logs in again.
        assertThat(tokens.principal(token, KnownUsers.at(21, "ann", "changed"))).isEqualTo(new Principal("ann", 20));
    }

    @Test
    void token_ofAnotherClusterWithTheSameKeys_isRefused() throws Exception {
        JwtKeys keys = keys("HS256");
        assertThat(tokens(keys, 2).principal(tokens(keys, 1).issue("ann", USERS), USERS))
                .isNull();
    }

    @Test
    void token_withoutTheDigestOfALogIn_isRefused() throws Exception {
        JwtTokens tokens = tokens("HS256");
        SignedJWT old = new SignedJWT(
                new JWSHeader(JWSAlgorithm.HS256),
                new JWTClaimsSet.Builder()
                        .claim("username", "ann")
                        .claim("revision", 7)
                        .expirationTime(new Date(nowMillis + 60_000))
                        .build());
        old.sign(new MACSigner(SECRET.getBytes(StandardCharsets.UTF_8)));

        assertThat(tokens.principal(old.serialize(), USERS)).isNull();
    }

    @Test
    void token_ofAnOutsideIssuer_isCheckedAsByEtcdOnlyWithoutThePrivateKey() throws Exception {
        JwtTokens issuing = tokens("RS256");
        JwtTokens verifying = tokens(JwtKeys.load("RS256", dir.resolve("PUBLIC-KEY"), null), 1);
        Date past = new Date(nowMillis - 1_000);
        Date future = new Date(nowMillis + 60_000);

        assertThat(verifying.principal(outsideToken(past, future), USERS)).isEqualTo(new Principal("root", 7));
        assertThat(verifying.principal(outsideToken(null, null), USERS)).isNotNull();
        assertThat(verifying.principal(outsideToken(null, past), USERS)).isNull();
        assertThat(verifying.principal(outsideToken(future, null), USERS)).isNull();
        assertThat(verifying.principal(outsideToken(past, future), KnownUsers.at(6, "ann", "as stored")))
                .as("a token with a future revision")
                .isNull();
        assertThat(issuing.principal(outsideToken(past, future), USERS)).isNull();
        String ofAnotherCluster = tokens(keys("RS256"), 2).issue("ann", USERS);
        assertThat(verifying.principal(ofAnotherCluster, USERS)).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "nbf":1799038140000000000  | false
            "nbf":1809038140000000000  | false
            "nbf":null                 | false
            "exp":1799038740000000000  | true
            "exp":null                 | false
            "exp":"tomorrow"           | false
            "exp":0                    | false
            "login":"ann@example.com"  | true
            "jti":42,"iss":1,"iat":"x" | true
            """)
    void token_ofAnOutsideIssuer_withUnusualClaims(String claims, boolean isAccepted) throws Exception {
        keys("RS256");
        JwtTokens verifying = tokens(JwtKeys.load("RS256", dir.resolve("PUBLIC-KEY"), null), 1);
        JWSObject token = new JWSObject(
                new JWSHeader(JWSAlgorithm.RS256),
                new Payload("{\"username\":\"root\",\"revision\":7," + claims + "}"));
        token.sign(new RSASSASigner(rsa.getPrivate()));

        assertThat(verifying.principal(token.serialize(), USERS))
                .isEqualTo(isAccepted ? new Principal("root", 7) : null);
    }

    private static String outsideToken(@Nullable Date from, @Nullable Date until) throws Exception {
        SignedJWT token = new SignedJWT(
                new JWSHeader(JWSAlgorithm.RS256),
                new JWTClaimsSet.Builder()
                        .claim("username", "root")
                        .claim("revision", 7)
                        .notBeforeTime(from)
                        .expirationTime(until)
                        .build());
        token.sign(new RSASSASigner(rsa.getPrivate()));
        return token.serialize();
    }
}
