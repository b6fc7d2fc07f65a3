package io.lockstep.jepsen.archive;

import io.lockstep.proto.pem.Pem;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** An authority whose certificates are valid from a week ago until in a week. */
public final class PrivateCa {
    static final String PASSWORD = "only-for-tests";
    private static final String NAME = "CN=authority";

    public final Path bundle;
    final Path trustStore;
    private final KeyPair own = newPair();
    private final KeyStore trusted = KeyStore.getInstance("PKCS12");

    public PrivateCa(Path folder) throws Exception {
        X509Certificate certificate = sign(NAME, own, Extension.basicConstraints, new BasicConstraints(true));
        bundle = Files.writeString(folder.resolve("ca.pem"), Pem.format("CERTIFICATE", certificate.getEncoded()));
        trustStore = folder.resolve("ca.p12");
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", certificate);
        try (OutputStream out = Files.newOutputStream(trustStore)) {
            trusted.store(out, PASSWORD.toCharArray());
        }
    }

    /** Writes the files that MinIO expects, and returns their folder. */
    Path issue(Path folder, String... hosts) throws Exception {
        KeyPair pair = newPair();
        GeneralNames names = new GeneralNames(Stream.of(hosts)
                .map(host ->
                        new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host))
                .toArray(GeneralName[]::new));
        X509Certificate certificate = sign("CN=store", pair, Extension.subjectAlternativeName, names);
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("public.crt"), Pem.format("CERTIFICATE", certificate.getEncoded()));
        Files.writeString(
                folder.resolve("private.key"),
                Pem.format("PRIVATE KEY", pair.getPrivate().getEncoded()));
        return folder;
    }

    TrustManager[] trust() {
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(trusted);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private X509Certificate sign(String name, KeyPair pair, ASN1ObjectIdentifier extension, ASN1Encodable value)
            throws Exception {
        var builder = new JcaX509v3CertificateBuilder(
                        new X500Principal(NAME),
                        BigInteger.valueOf(System.nanoTime()).abs(),
                        Date.from(Instant.now().minus(Duration.ofDays(7))),
                        Date.from(Instant.now().plus(Duration.ofDays(7))),
                        new X500Principal(name),
                        pair.getPublic())
                .addExtension(extension, false, value);
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(own.getPrivate())));
    }

    private static KeyPair newPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return generator.generateKeyPair();
    }
}
