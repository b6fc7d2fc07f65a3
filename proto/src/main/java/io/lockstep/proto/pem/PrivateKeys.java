package io.lockstep.proto.pem;

import static io.lockstep.proto.pem.Der.BIT_STRING;
import static io.lockstep.proto.pem.Der.INTEGER;
import static io.lockstep.proto.pem.Der.OCTET_STRING;
import static io.lockstep.proto.pem.Der.SEQUENCE;
import static io.lockstep.proto.pem.Der.content;
import static io.lockstep.proto.pem.Der.element;
import static io.lockstep.proto.pem.Der.nextTag;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;

/**
 * Reads private keys in three formats: PKCS#8, and the older "RSA PRIVATE KEY" and "EC PRIVATE KEY" that OpenSSL, cfssl
 * and kubeadm write. The JDK reads only PKCS#8. The older formats lack its algorithm identifier, so this class adds
 * one.
 */
public final class PrivateKeys {
    static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    /** The object identifier of RSA, 1.2.840.113549.1.1.1, with null parameters. */
    private static final byte[] RSA = {
        0x06, 0x09, 0x2a, (byte) 0x86, 0x48, (byte) 0x86, (byte) 0xf7, 0x0d, 0x01, 0x01, 0x01, 0x05, 0x00
    };

    /** The object identifier of EC keys, 1.2.840.10045.2.1. The identifier of the curve follows it. */
    private static final byte[] EC = {0x06, 0x07, 0x2a, (byte) 0x86, 0x48, (byte) 0xce, 0x3d, 0x02, 0x01};

    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};
    private static final int CURVE = 0xa0;

    private PrivateKeys() {}

    /** @throws IOException with a one-line message that names the file and what is wrong with it */
    public static PrivateKey read(Path file) throws IOException {
        for (Pem.Block block : Pem.read(file)) {
            if (block.type().endsWith("PRIVATE KEY")) {
                try {
                    return fromPkcs8(file, pkcs8(file, block.der()));
                } catch (BufferUnderflowException | IllegalArgumentException e) {
                    throw new IOException("\"" + file + "\" holds a damaged private key", e);
                }
            }
        }
        throw new IOException("\"" + file + "\" holds no private key");
    }

    /**
     * Converts a key to PKCS#8. The element after the version reveals the format. As in Go, the PEM block's name is
     * ignored, because scripts often get it wrong.
     */
    private static byte[] pkcs8(Path file, byte[] key) throws IOException {
        ByteBuffer in = content(ByteBuffer.wrap(key), SEQUENCE);
        content(in, INTEGER);
        return switch (nextTag(in)) {
            case INTEGER -> labelled(element(SEQUENCE, RSA), key);
            case OCTET_STRING -> labelled(element(SEQUENCE, EC, curve(file, in)), key);
            default -> key;
        };
    }

    private static PrivateKey fromPkcs8(Path file, byte[] der) throws IOException {
        GeneralSecurityException last = new InvalidKeySpecException("no algorithm");
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
            } catch (GeneralSecurityException e) {
                last = e;
            }
        }
        throw new IOException("\"" + file + "\" holds no private key of type RSA, EC or Ed25519", last);
    }

    private static byte[] labelled(byte[] algorithm, byte[] key) {
        return element(SEQUENCE, VERSION_0, algorithm, element(OCTET_STRING, key));
    }

    /** Adds the algorithm identifier to a bare RSA public key, which gives the X.509 format. */
    static byte[] labelledPublic(byte[] key) {
        return element(SEQUENCE, element(SEQUENCE, RSA), element(BIT_STRING, new byte[1], key));
    }

    /** Returns the curve identifier of an EC key. It follows the version and the private number. */
    private static byte[] curve(Path file, ByteBuffer in) throws IOException {
        while (in.hasRemaining()) {
            int tag = nextTag(in);
            ByteBuffer element = content(in, tag);
            if (tag == CURVE) {
                byte[] curve = new byte[element.remaining()];
                element.get(curve);
                return curve;
            }
        }
        throw new IOException("\"" + file + "\" holds an EC key that does not name its curve");
    }
}
