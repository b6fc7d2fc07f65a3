package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** An authority for tests, and what it signs. */
public final class TestCa {
    private static final AtomicLong SERIAL = new AtomicLong(1);

    private final X500Principal name;
    private final KeyPair pair;
    private final X509Certificate certificate;

    /** A certificate and its key. */
    public record Issued(X509Certificate certificate, PrivateKey key) {
        public Issued writeTo(Path certificateFile, Path keyFile) throws IOException {
            // The key first: a look in between sees files that do not belong together, and keeps what it has.
            write(keyFile, TestCa.pem("PRIVATE KEY", key.getEncoded()));
            write(certificateFile, pem(certificate));
            return this;
        }
    }

    /** What the next certificates are good for; none: they do not say. */
    private KeyPurposeId[] purposes = {};

    public TestCa(String name) throws Exception {
        this.name = new X500Principal("CN=" + name);
        this.pair = newPair();
        this.certificate = sign(this.name, pair, List.of(), true);
    }

    private TestCa(TestCa above, String name) throws Exception {
        this.name = new X500Principal("CN=" + name);
        this.pair = newPair();
        this.certificate = above.sign(this.name, pair, List.of(), true);
    }

    /** An authority that this one has signed. */
    public TestCa authority(String name) throws Exception {
        return new TestCa(this, name);
    }

    public TestCa goodFor(KeyPurposeId... purposes) {
        this.purposes = purposes.clone();
        return this;
    }

    public X509Certificate certificate() {
        return certificate;
    }

    public Path writeTo(Path file) throws IOException {
        write(file, pem(certificate));
        return file;
    }

    /** For the loopback, by its names and addresses. */
    public Issued issue(String commonName) throws Exception {
        return issue(commonName, "localhost", "127.0.0.1", "::1");
    }

    public Issued issue(String commonName, String... hosts) throws Exception {
        KeyPair own = newPair();
        return new Issued(sign(new X500Principal("CN=" + commonName), own, List.of(hosts), false), own.getPrivate());
    }

    /** A revocation list, as DER. */
    public byte[] revoke(X509Certificate... revoked) throws Exception {
        Date now = Date.from(Instant.now());
        var list = new JcaX509v2CRLBuilder(name, now);
        for (X509Certificate each : revoked) {
            list.addCRLEntry(each.getSerialNumber(), now, 0);
        }
        return list.build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate()))
                .getEncoded();
    }

    private X509Certificate sign(X500Principal subject, KeyPair own, List<String> hosts, boolean authority)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        Instant now = Instant.now();
        var builder = new JcaX509v3CertificateBuilder(
                        name,
                        BigInteger.valueOf(SERIAL.getAndIncrement()),
                        Date.from(now.minus(Duration.ofHours(1))),
                        Date.from(now.plus(Duration.ofDays(2))),
                        subject,
                        own.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(authority));
        if (!hosts.isEmpty()) {
            builder.addExtension(
                    Extension.subjectAlternativeName,
                    false,
                    new GeneralNames(hosts.stream()
                            .map(host -> new GeneralName(
                                    IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                            .toArray(GeneralName[]::new)));
        }
        if (purposes.length > 0) {
            builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
        }
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate())));
    }

    private static KeyPair newPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    public static String pem(X509Certificate certificate) {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public static String pem(String type, byte[] der) {
        return Pem.format(type, der);
    }

    /** In one step, as a careful operator does. */
    public static void write(Path file, String text) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.writeString(fresh, text);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
