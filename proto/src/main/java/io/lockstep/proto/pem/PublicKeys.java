package io.lockstep.proto.pem;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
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

/** Public keys: read from what tools write, worked out from private ones, and matched with them. */
public final class PublicKeys {
    private static final byte[] SIGNED = "of one pair?".getBytes(StandardCharsets.US_ASCII);

    private PublicKeys() {}

    /**
     * @param file PEM: a public key in either form of OpenSSL, or a certificate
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
                default -> {} // "EC PARAMETERS" before the key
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
        throw new IOException("\"" + file + "\" is no public key of RSA, EC or Ed25519", last);
    }

    /** @throws GeneralSecurityException if it is neither a whole RSA key nor one on a curve of NIST's */
    public static PublicKey of(PrivateKey key) throws GeneralSecurityException {
        if (key instanceof RSAPrivateCrtKey rsa) {
            return KeyFactory.getInstance("RSA")
                    .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
        } else if (key instanceof ECPrivateKey ec && ec.getParams().getCurve().getField() instanceof ECFieldFp field) {
            return of(ec, field.getP());
        }
        throw new InvalidKeySpecException("the public key does not follow from this private one");
    }

    /**
     * The public point is the generator times the private number. The JDK multiplies points only to agree on a secret, and
     * tells the first coordinate of the product; the second is one of two square roots.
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
        // The primes of NIST's curves leave 3 when divided by 4.
        BigInteger y = square.modPow(prime.add(BigInteger.ONE).shiftRight(2), prime);
        for (BigInteger root : List.of(y, prime.subtract(y))) {
            PublicKey candidate = keys.generatePublic(new ECPublicKeySpec(new ECPoint(x, root), curve));
            if (isPair(key, candidate)) {
                return candidate;
            }
        }
        throw new InvalidKeySpecException("the curve is none of NIST's");
    }

    /** Whether what one signs is verified by the other. */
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
