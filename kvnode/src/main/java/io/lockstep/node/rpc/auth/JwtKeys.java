package io.lockstep.node.rpc.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import io.lockstep.proto.pem.PrivateKeys;
import io.lockstep.proto.pem.PublicKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECKey;
import java.security.interfaces.RSAKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The keys that sign and verify JWTs. They are validated at startup, because with unusable keys not even root could log
 * in to disable auth.
 *
 * @param signer empty if this member can only verify tokens
 */
public record JwtKeys(JWSAlgorithm algorithm, JWSVerifier verifier, Optional<JWSSigner> signer) {
    /** The smallest RSA key that the JWT library signs with. */
    private static final int MIN_RSA_BITS = 2048;

    /**
     * Loads and validates the keys.
     *
     * @param method HS, RS, PS or ES, followed by 256, 384 or 512; or EdDSA
     * @param publicKey a PEM file with a public key or certificate; if null, the key is derived from the private one
     * @param privateKey a PEM file, or for HS a file with the secret; if null, tokens are verified but not issued
     * @throws IllegalArgumentException with a one-line message that says what is wrong
     */
    public static JwtKeys load(String method, @Nullable Path publicKey, @Nullable Path privateKey) {
        try {
            return switch (method) {
                case "HS256", "HS384", "HS512" -> secret(JWSAlgorithm.parse(method), privateKey);
                case "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "EdDSA" ->
                    pair(JWSAlgorithm.parse(method), publicKey, privateKey);
                default ->
                    throw new IllegalArgumentException("sign-method \"" + method
                            + "\" is neither EdDSA nor one of HS, RS, PS, ES with 256, 384 or 512");
            };
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        } catch (GeneralSecurityException | JOSEException e) {
            throw new IllegalArgumentException("the key does not fit " + method + ": " + e.getMessage(), e);
        }
    }

    private static JwtKeys secret(JWSAlgorithm algorithm, @Nullable Path file) throws IOException, JOSEException {
        if (file == null) {
            throw new IllegalArgumentException("sign-method " + algorithm + " needs priv-key, a file with the secret");
        }
        byte[] secret = bytes(file);
        int needed = Integer.parseInt(algorithm.getName().substring(2)) / Byte.SIZE;
        if (secret.length < needed) {
            throw new IllegalArgumentException("the secret in \"" + file + "\" has " + secret.length + " bytes, and "
                    + algorithm + " needs " + needed + " or more: openssl rand -out NEW " + needed);
        }
        return new JwtKeys(algorithm, new MACVerifier(secret), Optional.of(new MACSigner(secret)));
    }

    private static byte[] bytes(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new IOException("\"" + file + "\" does not exist", e);
        } catch (IOException e) {
            throw new IOException(
                    "\"" + file + "\" " + (Files.isDirectory(file) ? "is a directory" : "can't be read: " + e), e);
        }
    }

    private static JwtKeys pair(JWSAlgorithm algorithm, @Nullable Path publicFile, @Nullable Path privateFile)
            throws IOException, GeneralSecurityException, JOSEException {
        PrivateKey key = null;
        if (privateFile != null) {
            key = PrivateKeys.read(privateFile);
            requireFit(algorithm, key, privateFile);
        }
        PublicKey shown;
        if (publicFile != null) {
            shown = PublicKeys.read(publicFile);
            requireFit(algorithm, shown, publicFile);
        } else if (key != null) {
            shown = PublicKeys.of(key);
        } else {
            throw new IllegalArgumentException("sign-method " + algorithm + " needs pub-key, priv-key or both");
        }
        if (key != null && !PublicKeys.isPair(key, shown)) {
            throw new IllegalArgumentException(
                    "pub-key \"" + publicFile + "\" is not the public key of priv-key \"" + privateFile + "\"");
        }
        return new JwtKeys(algorithm, verifier(shown), Optional.ofNullable(key == null ? null : signer(key)));
    }

    private static JWSVerifier verifier(PublicKey key) throws JOSEException {
        if (key instanceof EdECKey) {
            return new JdkEd25519.Verifier(key);
        }
        return key instanceof RSAPublicKey rsa ? new RSASSAVerifier(rsa) : new ECDSAVerifier((ECPublicKey) key);
    }

    private static JWSSigner signer(PrivateKey key) throws JOSEException {
        if (key instanceof EdECKey) {
            return new JdkEd25519.Signer(key);
        }
        return key instanceof ECPrivateKey ec ? new ECDSASigner(ec) : new RSASSASigner(key);
    }

    private static void requireFit(JWSAlgorithm algorithm, Key key, Path file) {
        String found = kind(key);
        String needed = JWSAlgorithm.Family.EC.contains(algorithm)
                ? "EC key on " + Curve.forJWSAlgorithm(algorithm).iterator().next()
                : algorithm.equals(JWSAlgorithm.EdDSA) ? "Ed25519 key" : "RSA key";
        if (!found.equals(needed)) {
            throw new IllegalArgumentException(
                    "\"" + file + "\" is an " + found + ", and " + algorithm + " needs an " + needed);
        }
        if (key instanceof RSAKey rsa && rsa.getModulus().bitLength() < MIN_RSA_BITS) {
            throw new IllegalArgumentException("\"" + file + "\" is an RSA key of "
                    + rsa.getModulus().bitLength() + " bits, and " + algorithm + " needs " + MIN_RSA_BITS + " or more");
        }
    }

    private static String kind(Key key) {
        if (key instanceof ECKey ec) {
            Curve curve = Curve.forECParameterSpec(ec.getParams());
            return "EC key on " + (curve == null ? "another curve" : curve);
        }
        return (key instanceof EdECKey edwards ? edwards.getParams().getName() : key.getAlgorithm()) + " key";
    }
}
