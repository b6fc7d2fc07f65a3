package io.lockstep.node.rpc.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.fixtures.TestCa;
import io.lockstep.node.state.auth.KnownUsers;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.AbstractStringAssert;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.ECNamedCurveTable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys that people have for signed tokens: what fits is taken, and what would let nobody in is refused at the start. */
class JwtKeysTest {
    private static final Permissions USERS = KnownUsers.at(7, "ann", "as stored");

    private static KeyPair rsa;

    @TempDir
    Path dir;

    @BeforeAll
    static void makeSlowKey() throws Exception {
        rsa = pair("RSA", 2048);
    }

    private static KeyPair pair(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(dir.resolve(name), text);
    }

    private Path pkcs8(KeyPair pair) throws IOException {
        return file("pkcs8", TestCa.pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
    }

    private Path x509(KeyPair pair) throws IOException {
        return file("x509", TestCa.pem("PUBLIC KEY", pair.getPublic().getEncoded()));
    }

    private static void assertGood(JwtKeys keys) {
        JwtTokens tokens = new JwtTokens(keys, Duration.ofMinutes(5), System::currentTimeMillis, 1);
        assertThat(tokens.principal(tokens.issue("ann", USERS), USERS)).isEqualTo(new Principal("ann", 7));
    }

    /** "openssl genrsa -traditional" and "openssl rsa -RSAPublicKey_out", on Windows. */
    @ParameterizedTest
    @ValueSource(strings = {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512"})
    @Tag("full")
    void rsaKeys_ofPkcs1WithLineEndsOfWindows_areTaken(String method) throws Exception {
        byte[] inner = PrivateKeyInfo.getInstance(rsa.getPrivate().getEncoded())
                .parsePrivateKey()
                .toASN1Primitive()
                .getEncoded();
        byte[] shown = SubjectPublicKeyInfo.getInstance(rsa.getPublic().getEncoded())
                .parsePublicKey()
                .getEncoded();
        Path key = file("key", TestCa.pem("RSA PRIVATE KEY", inner).replace("\n", "\r\n"));
        Path pub = file("pub", TestCa.pem("RSA PUBLIC KEY", shown).replace("\n", "\r\n"));

        assertGood(JwtKeys.load(method, pub, key));
        assertGood(JwtKeys.load(method, null, key));
    }

    /** "openssl ecparam -genkey". As with etcd the private key may stand alone, so its public one must be found. */
    @ParameterizedTest
    @CsvSource({"ES256, 256", "ES384, 384", "ES512, 521"})
    void ecKey_ofSec1_isTakenAlone(String method, int bits) throws Exception {
        KeyPair pair = pair("EC", bits);
        byte[] inner = new org.bouncycastle.asn1.sec.ECPrivateKey(
                        bits, ((ECPrivateKey) pair.getPrivate()).getS(), ECNamedCurveTable.getOID("P-" + bits))
                .getEncoded();
        Path key = file("key", TestCa.pem("EC PRIVATE KEY", inner));

        assertGood(JwtKeys.load(method, null, key));
        assertGood(JwtKeys.load(method, x509(pair), key));
    }

    @Test
    void certificate_inPlaceOfThePublicKey_isTaken() throws Exception {
        TestCa.Issued issued = new TestCa("ca").issue("n");
        Path certificate = dir.resolve("crt");
        Path key = dir.resolve("key");
        issued.writeTo(certificate, key);

        assertGood(JwtKeys.load("ES256", certificate, key));
        refused("ES256", certificate, certificate).contains("crt\" holds no private key");
    }

    @Test
    @Tag("full")
    void keysOfTwoPairs_areRefused() throws Exception {
        refused("RS256", x509(pair("RSA", 2048)), pkcs8(rsa)).contains("x509\" is not the public key of priv-key");
        refused("ES256", x509(pair("EC", 256)), pkcs8(pair("EC", 256))).contains("is not the public key of priv-key");
    }

    @ParameterizedTest
    @CsvSource({"HS256, 32", "HS384, 48", "HS512, 64"})
    void secret_shorterThanItsHash_isRefusedWithTheLengthThatItNeeds(String method, int needed) throws Exception {
        assertGood(JwtKeys.load(method, null, file("secret", "x".repeat(needed))));
        refused(method, null, file("secret", "x".repeat(needed - 1)))
                .contains("has " + (needed - 1) + " bytes, and " + method + " needs " + needed + " or more");
    }

    @Test
    void keysOfAnotherKind_areRefused() throws Exception {
        refused("ES256", null, pkcs8(rsa)).contains("is an RSA key, and ES256 needs an EC key on P-256");
        refused("ES256", x509(pair("EC", 384)), null).contains("is an EC key on P-384, and ES256 needs");
        refused("PS256", null, pkcs8(pair("EC", 256))).contains("is an EC key on P-256, and PS256 needs an RSA key");
        refused("RS256", null, pkcs8(pair("RSA", 1024))).contains("of 1024 bits, and RS256 needs 2048 or more");
        refused("RS256", pkcs8(rsa), null).contains("holds neither a public key nor a certificate");
    }

    @Test
    void filesThatHoldNoKey_areRefusedByName() throws Exception {
        Path locked = file("locked", TestCa.pem("ENCRYPTED PRIVATE KEY", new byte[9]));
        refused("RS256", null, locked).contains("locked\" is encrypted");
        refused("RS256", null, file("text", "no key")).contains("text\" is not a PEM file");
        for (String method : List.of("HS256", "RS256", "ES256")) {
            refused(method, null, dir.resolve("none")).contains("none\" does not exist");
            refused(method, null, dir).contains(dir + "\" is a directory");
            refused(method, null, null).contains("needs").contains("priv-key");
        }
        refused("none", null, null).contains("sign-method \"none\" is neither EdDSA nor");
    }

    private static AbstractStringAssert<?> refused(String method, @Nullable Path pub, @Nullable Path key) {
        return assertThatThrownBy(() -> JwtKeys.load(method, pub, key))
                .isInstanceOf(IllegalArgumentException.class)
                .message()
                .doesNotContain("\n");
    }

    @Test
    void ed25519Key_isTakenWithOrWithoutItsPublicKey() throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();

        assertGood(JwtKeys.load("EdDSA", null, pkcs8(pair)));
        assertGood(JwtKeys.load("EdDSA", x509(pair), pkcs8(pair)));
        refused("ES256", null, pkcs8(pair)).contains("is an Ed25519 key, and ES256 needs");
        refused("EdDSA", null, pkcs8(KeyPairGenerator.getInstance("Ed448").generateKeyPair()))
                .contains("is an Ed448 key, and EdDSA needs an Ed25519 key");
    }
}
