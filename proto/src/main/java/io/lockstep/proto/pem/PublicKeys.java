package io.lockstep.proto.pem;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.ECFieldFp;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import javax.crypto.KeyAgreement;

/** Reads public keys, derives them from private keys, and checks that two keys form a pair. */
public final class PublicKeys {
    private static final byte[] SIGNED = "of one pair?".getBytes(StandardCharsets.US_ASCII);

    private PublicKeys() {}

    /**
     * Reads a public key.
     *
     * @param file a PEM file with a certificate, or with a public key in either of OpenSSL's formats
     * @throws IOException with a one-line message that names the file and what is wrong with it
     */
    public static PublicKey read(Path file) throws IOException {
        for (Pem.Block block : Pem.read(file)) {
            switch (block.type()) {
                case "PUBLIC KEY" -> {
                    return fromX509(file, block.der());
                }
                case "RSA PUBLIC KEY" -> {
                    return fromX509(file, PrivateKeys.labelledPublic(block.der()));
                }
                case "CERTIFICATE" -> {
                    return Certificates.parse(file, block.der()).getPublicKey();
                }
                default -> {} // skip other blocks, such as "EC PARAMETERS"
            }
        }
        throw new IOException("\"" + file + "\" holds neither a public key nor a certificate");
    }

    private static PublicKey fromX509(Path file, byte[] der) throws IOException {
        GeneralSecurityException last = new InvalidKeySpecException("no algorithm");
        for (String algorithm : PrivateKeys.ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePublic(new X509EncodedKeySpec(der));
            } catch (GeneralSecurityException e) {
                last = e;
            }
        }
        throw new IOException("\"" + file + "\" holds no public key of type RSA, EC or Ed25519", last);
    }

    /**
     * Derives the public key from a private key.
     *
     * @throws GeneralSecurityException if the key is none of a complete RSA key, an EC key on a NIST curve, and an EdDSA key
     */
    public static PublicKey of(PrivateKey key) throws GeneralSecurityException {
        if (key instanceof RSAPrivateCrtKey rsa) {
            return KeyFactory.getInstance("RSA")
                    .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
        } else if (key instanceof ECPrivateKey ec && ec.getParams().getCurve().getField() instanceof ECFieldFp field) {
            return of(ec, field.getP());
        } else if (key instanceof EdECPrivateKey edwards && edwards.getBytes().isPresent()) {
            return of(edwards, edwards.getBytes().get());
        }
        throw new InvalidKeySpecException("the public key can't be derived from this private key");
    }

    /** The JDK derives such a key only when it generates a pair, whose private key is just the random bytes. */
    private static PublicKey of(EdECPrivateKey key, byte[] secret) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EdDSA");
        generator.initialize(key.getParams(), new SecureRandom() {
            private static final long serialVersionUID = 1L;

            @Override
            public void nextBytes(byte[] bytes) {
                System.arraycopy(secret, 0, bytes, 0, Math.min(secret.length, bytes.length));
            }
        });
        PublicKey derived = generator.generateKeyPair().getPublic();
        if (!isPair(key, derived)) {
            throw new InvalidKeySpecException("this Java can't derive the public key");
        }
        return derived;
    }

    /**
     * Computes the public point, which is the generator times the private number. The JDK multiplies points only for
     * key agreement, and returns only x. So y is found by trying both square roots.
     */
    private static PublicKey of(ECPrivateKey key, BigInteger prime) throws GeneralSecurityException {
        ECParameterSpec curve = key.getParams();
        KeyFactory keys = KeyFactory.getInstance("EC");
        KeyAgreement product = KeyAgreement.getInstance("ECDH");
        product.init(key);
        product.doPhase(keys.generatePublic(new ECPublicKeySpec(curve.getGenerator(), curve)), true);
        BigInteger x = new BigInteger(1, product.generateSecret());
        BigInteger square = x.pow(3)
                .add(curve.getCurve().getA().multiply(x))
                .add(curve.getCurve().getB());
        // The primes of the NIST curves are 3 modulo 4, so this power is a square root.
        BigInteger y = square.modPow(prime.add(BigInteger.ONE).shiftRight(2), prime);
        for (BigInteger root : List.of(y, prime.subtract(y))) {
            PublicKey candidate = keys.generatePublic(new ECPublicKeySpec(new ECPoint(x, root), curve));
            if (isPair(key, candidate)) {
                return candidate;
            }
        }
        throw new InvalidKeySpecException("the curve is not a NIST curve");
    }

    /** Returns whether the public key verifies a signature of the private key. */
    public static boolean isPair(PrivateKey key, PublicKey shown) {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key);
            signature.update(SIGNED);
            byte[] signed = signature.sign();
            signature.initVerify(shown);
            signature.update(SIGNED);
            return signature.verify(signed);
        } catch (GeneralSecurityException otherAlgorithm) {
            return false;
        }
    }
}
