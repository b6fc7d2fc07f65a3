package io.lockstep.proto.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads certificates and revocation lists. Every exception has a one-line message that names the file. */
public final class Certificates {
    private Certificates() {}

    /** Returns the certificates of a PEM file in order, and fails if there is none. */
    public static List<X509Certificate> read(Path file) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Pem.Block block : Pem.read(file)) {
            if (block.type().endsWith("CERTIFICATE")) {
                certificates.add(parse(file, block.der()));
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException("\"" + file + "\" holds no certificate");
        }
        return certificates;
    }

    static X509Certificate parse(Path file, byte[] der) throws IOException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException e) {
            // Only the JDK's message tells an empty subject or issuer from damage.
            String what = String.valueOf(e.getMessage()).matches("(?s).*(Empty \\w+ DN|subject field is empty).*")
                    ? "a certificate without a subject or an issuer, which Java can't read: give the certificate and its"
                            + " CA a subject, such as a common name (commonName in cert-manager)"
                    : "a damaged certificate: " + e.getMessage();
            throw new IOException("\"" + file + "\" holds " + what, e);
        }
    }

    /** Returns the revoked serial numbers in a file, which holds revocation lists as PEM or DER. */
    public static Set<BigInteger> revoked(Path file) throws IOException {
        byte[] content = Pem.bytes(file);
        List<byte[]> lists = Pem.blocks(file, content).stream()
                .filter(block -> block.type().endsWith("CRL"))
                .map(Pem.Block::der)
                .toList();
        Set<BigInteger> serials = new HashSet<>();
        for (byte[] list : lists.isEmpty() ? List.of(content) : lists) {
            for (CRL parsed : parseLists(file, list)) {
                Set<? extends X509CRLEntry> entries = ((X509CRL) parsed).getRevokedCertificates();
                if (entries != null) {
                    entries.forEach(entry -> serials.add(entry.getSerialNumber()));
                }
            }
        }
        return serials;
    }

    private static Collection<? extends CRL> parseLists(Path file, byte[] der) throws IOException {
        try {
            Collection<? extends CRL> lists =
                    CertificateFactory.getInstance("X.509").generateCRLs(new ByteArrayInputStream(der));
            if (lists.isEmpty()) {
                throw new CRLException("there is no list");
            }
            return lists;
        } catch (GeneralSecurityException e) {
            throw new IOException("\"" + file + "\" holds no certificate revocation list, or is truncated", e);
        }
    }
}
