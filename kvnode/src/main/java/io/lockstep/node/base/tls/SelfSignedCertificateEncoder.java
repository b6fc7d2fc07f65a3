package io.lockstep.node.base.tls;

import static io.lockstep.proto.pem.Der.BIT_STRING;
import static io.lockstep.proto.pem.Der.INTEGER;
import static io.lockstep.proto.pem.Der.OCTET_STRING;
import static io.lockstep.proto.pem.Der.SEQUENCE;
import static io.lockstep.proto.pem.Der.element;

import io.lockstep.proto.pem.AlternativeNames;
import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;

/** Encodes a self-signed certificate for an EC key, according to RFC 5280. The JDK has no public API for that. */
final class SelfSignedCertificateEncoder {
    private static final byte[] VERSION_3 = HexFormat.of().parseHex("a003020102");
    private static final byte[] ECDSA_WITH_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");
    private static final byte[] ALTERNATIVE_NAMES = HexFormat.of().parseHex("0603551d11");

    /** The subject has no common name, because authentication would treat it as a user name. */
    private static final X500Principal NAME = new X500Principal("O=Lockstep");

    private static final int EXTENSIONS = 0xa3;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int FIRST_YEAR_WITH_CENTURY = 2050;
    private static final int SERIAL_BITS = 127;

    private SelfSignedCertificateEncoder() {}

    /** @param hosts names and addresses; at least one */
    static byte[] certificate(KeyPair pair, List<String> hosts, Instant from, Instant until)
            throws GeneralSecurityException {
        byte[] names = element(
                SEQUENCE, hosts.stream().map(SelfSignedCertificateEncoder::host).toArray(byte[][]::new));
        BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE);
        byte[] content = element(
                SEQUENCE,
                VERSION_3,
                element(INTEGER, serial.toByteArray()),
                ECDSA_WITH_SHA256,
                NAME.getEncoded(),
                element(SEQUENCE, time(from), time(until)),
                NAME.getEncoded(),
                pair.getPublic().getEncoded(),
                element(
                        EXTENSIONS,
                        element(SEQUENCE, element(SEQUENCE, ALTERNATIVE_NAMES, element(OCTET_STRING, names)))));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(pair.getPrivate());
        signature.update(content);
        return element(SEQUENCE, content, ECDSA_WITH_SHA256, element(BIT_STRING, new byte[1], signature.sign()));
    }

    private static byte[] host(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null
                ? element(AlternativeNames.DNS_NAME, host.getBytes(StandardCharsets.US_ASCII))
                : element(AlternativeNames.IP_ADDRESS, address);
    }

    private static byte[] time(Instant time) {
        boolean isShort = time.atZone(ZoneOffset.UTC).getYear() < FIRST_YEAR_WITH_CENTURY;
        String text = DateTimeFormatter.ofPattern((isShort ? "yy" : "yyyy") + "MMddHHmmss'Z'", Locale.ROOT)
                .format(time.atZone(ZoneOffset.UTC));
        return element(isShort ? UTC_TIME : GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }
}
