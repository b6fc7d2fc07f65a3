package io.lockstep.proto.pem;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * A certificate authority. All keys use the curve P-256.
 *
 * <p>A module that uses this class must depend on Bouncy Castle itself, since the Java client must not get that library.
 */
public final class CertificateAuthority {
    private static final String SIGNATURE = "SHA256withECDSA";
    private static final int SERIAL_BITS = 127;

    /** Certificates are backdated by this much, so that a machine with a slow clock accepts them at once. */
    private static final Duration CLOCKS_DIFFER = Duration.ofMinutes(5);

    private final CertificateWithKey own;
    private final SecureRandom random = new SecureRandom();

    private CertificateAuthority(CertificateWithKey own) {
        this.own = own;
    }

    /** Creates a self-signed authority that may sign only end-entity certificates. */
    public static CertificateAuthority create(String name, Duration validity) throws GeneralSecurityException {
        KeyPair pair = newPair();
        X500Name self = name(name);
        X509v3CertificateBuilder builder = builder(
                self,
                self,
                pair.getPublic(),
                Instant.now().plus(validity),
                new BigInteger(SERIAL_BITS, new SecureRandom()));
        try {
            JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                    .addExtension(
                            Extension.subjectKeyIdentifier,
                            false,
                            identifiers.createSubjectKeyIdentifier(pair.getPublic()));
            return new CertificateAuthority(
                    new CertificateWithKey(sign(builder, pair.getPrivate()), pair.getPrivate()));
        } catch (IOException e) {
            throw new GeneralSecurityException(e);
        }
    }

    /**
     * Loads an authority that {@link #create} made.
     *
     * @throws IOException if a file is missing, does not belong to such an authority, or has expired
     */
    public static CertificateAuthority load(Path certificateFile, Path keyFile) throws IOException {
        KeyAndCertificateChain own = KeyAndCertificateChain.read(certificateFile, keyFile);
        X509Certificate certificate = own.chain().get(0);
        if (certificate.getBasicConstraints() < 0) {
            throw new IOException("\"" + certificateFile + "\" is not a CA certificate");
        }
        if (!own.key().getAlgorithm().equals("EC")) {
            throw new IOException("\"" + certificateFile + "\" and \"" + keyFile
                    + "\" are not the certificate and key of a CA that \"kv certs\" made");
        }
        Instant end = certificate.getNotAfter().toInstant();
        if (end.isBefore(Instant.now())) {
            throw new IOException(
                    "\"" + certificateFile + "\" expired at " + end + ": leave out --ca to create new CAs");
        }
        return new CertificateAuthority(new CertificateWithKey(certificate, own.key()));
    }

    public CertificateWithKey own() {
        return own;
    }

    /**
     * Signs a certificate that ends with this authority at the latest, since nobody accepts it after that.
     *
     * @throws IllegalArgumentException if a host is neither a name nor an IP address
     */
    public CertificateWithKey sign(CertificateSubject subject, Duration validity) throws GeneralSecurityException {
        KeyPair pair = newPair();
        try {
            X509Certificate issuer = own.certificate();
            JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            X509v3CertificateBuilder builder = builder(
                            new JcaX509CertificateHolder(issuer).getSubject(),
                            name(subject.commonName()),
                            pair.getPublic(),
                            Collections.min(List.of(
                                    Instant.now().plus(validity),
                                    issuer.getNotAfter().toInstant())),
                            new BigInteger(SERIAL_BITS, random))
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, purposes(subject.use()))
                    .addExtension(
                            Extension.subjectKeyIdentifier,
                            false,
                            identifiers.createSubjectKeyIdentifier(pair.getPublic()))
                    .addExtension(
                            Extension.authorityKeyIdentifier, false, identifiers.createAuthorityKeyIdentifier(issuer));
            if (!subject.hosts().isEmpty()) {
                builder.addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(subject.hosts().stream()
                                .map(CertificateAuthority::host)
                                .toArray(GeneralName[]::new)));
            }
            X509Certificate certificate = sign(builder, own.key());
            certificate.verify(issuer.getPublicKey());
            return new CertificateWithKey(certificate, pair.getPrivate());
        } catch (IOException e) {
            throw new GeneralSecurityException(e);
        }
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey key, Instant end, BigInteger serial) {
        return new JcaX509v3CertificateBuilder(
                issuer,
                serial.add(BigInteger.ONE),
                Date.from(Instant.now().minus(CLOCKS_DIFFER)),
                Date.from(end),
                subject,
                key);
    }

    private static X500Name name(String commonName) {
        return new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.CN, commonName)
                .build();
    }

    private static ExtendedKeyUsage purposes(CertificateSubject.Use use) {
        return new ExtendedKeyUsage(
                switch (use) {
                    case SERVER -> new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth};
                    case CLIENT -> new KeyPurposeId[] {KeyPurposeId.id_kp_clientAuth};
                    case BOTH -> new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
                });
    }

    private static GeneralName host(String host) {
        if (IPAddress.isValid(host)) {
            return new GeneralName(GeneralName.iPAddress, host);
        }
        if (!host.matches("(\\*\\.)?[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?") || host.matches("[0-9.]+")) {
            throw new IllegalArgumentException("\"" + host + "\" is neither a host name nor an IP address");
        }
        return new GeneralName(GeneralName.dNSName, host);
    }

    private static KeyPair newPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException {
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(builder.build(new JcaContentSignerBuilder(SIGNATURE).build(key)));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }
}
