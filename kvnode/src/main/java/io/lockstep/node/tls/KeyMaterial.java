package io.lockstep.node.tls;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.security.auth.x500.X500Principal;

/** What the files of a port hold, found to be usable and to belong together. */
record KeyMaterial(PrivateKey key, List<X509Certificate> chain, Optional<List<X509Certificate>> authorities) {
    /** @throws IOException with a one-line message that names the file and what is wrong with it */
    static KeyMaterial load(PemFiles files) throws IOException {
        List<X509Certificate> chain = certificates(files.certificate());
        requireOrder(files.certificate(), chain);
        PrivateKey key = PrivateKeys.read(files.key());
        if (!PublicKeys.isPair(key, chain.get(0).getPublicKey())) {
            // Also what a look between two writes sees, one file new and the other not yet.
            throw new IOException("\"" + files.key() + "\" is not the key of \"" + files.certificate() + "\"");
        }
        Optional<List<X509Certificate>> authorities = files.authorities().isPresent()
                ? Optional.of(certificates(files.authorities().get()))
                : Optional.empty();
        return new KeyMaterial(key, chain, authorities);
    }

    /** The JDK refuses such a chain too, but names neither the file nor the certificate. */
    private static void requireOrder(Path file, List<X509Certificate> chain) throws IOException {
        for (int i = 1; i < chain.size(); i++) {
            X509Certificate next = chain.get(i);
            X500Principal issuer = chain.get(i - 1).getIssuerX500Principal();
            String problem = chain.indexOf(next) < i
                    ? "is there twice"
                    : issuer.equals(next.getSubjectX500Principal())
                            ? ""
                            : "stands where that of " + issuer + " belongs";
            if (!problem.isEmpty()) {
                throw new IOException("in \"" + file + "\" the certificate of " + next.getSubjectX500Principal() + " "
                        + problem + ": put the port's own certificate first, and after each one that of its issuer");
            }
        }
    }

    /**
     * Builds a context from the given files.
     *
     * @throws IOException with a one-line message that names them and the first cause; netty's own names neither
     */
    static SslContext build(SslContextBuilder builder, List<Path> files) throws IOException {
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IOException("TLS can't be set up with " + files + ": " + firstCause(e), e);
        }
    }

    private static String firstCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? Objects.requireNonNullElse(failure.getMessage(), failure.toString()) : firstCause(cause);
    }

    static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Pem.Block block : Pem.read(file)) {
            if (block.type().equals("CERTIFICATE")) {
                certificates.add(certificate(file, block.der()));
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException("\"" + file + "\" holds no certificate");
        }
        return certificates;
    }

    static X509Certificate certificate(Path file, byte[] der) throws IOException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException e) {
            throw new IOException("\"" + file + "\" holds a damaged certificate: " + firstCause(e), e);
        }
    }
}
