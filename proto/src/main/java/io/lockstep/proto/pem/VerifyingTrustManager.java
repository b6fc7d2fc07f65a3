package io.lockstep.proto.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** Makes either provider of TLS use a {@link CertificateVerifier}, and checks that a server's certificate names its host. */
public class VerifyingTrustManager extends X509ExtendedTrustManager {
    private final CertificateVerifier verifier;

    public VerifyingTrustManager(List<X509Certificate> authorities) {
        this.verifier = new CertificateVerifier(authorities);
    }

    /**
     * Returns a manager that trusts the CAs in this file, or without one those of the JVM's trust store.
     *
     * @throws IOException with a one-line message that names the file and what is wrong with it
     */
    public static VerifyingTrustManager of(Optional<Path> authorities) throws IOException {
        return authorities.isPresent() ? new VerifyingTrustManager(Certificates.read(authorities.get())) : ofJvm();
    }

    /** The JVM's own manager must agree, because it knows which public CAs have been distrusted since which date. */
    private static VerifyingTrustManager ofJvm() throws IOException {
        X509TrustManager jvm;
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            jvm = (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IOException("Java's trust store can't be used: " + e.getMessage(), e);
        }
        return new VerifyingTrustManager(List.of(jvm.getAcceptedIssuers())) {
            @Override
            protected void check(List<X509Certificate> presented, CertificatePurpose purpose)
                    throws CertificateException {
                super.check(presented, purpose);
                jvm.checkServerTrusted(presented.toArray(X509Certificate[]::new), "UNKNOWN");
            }
        };
    }

    /** Returns a path that is valid now, from the other side's own certificate to a trusted one. */
    protected final List<X509Certificate> verify(List<X509Certificate> presented, Set<CertificatePurpose> purposes)
            throws CertificateException {
        return verifier.verify(presented, purposes, Instant.now());
    }

    /** Judges the other side's certificates. A subclass may require more. */
    protected void check(List<X509Certificate> presented, CertificatePurpose purpose) throws CertificateException {
        verify(presented, Set.of(purpose));
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(parsed(chain), CertificatePurpose.CLIENT);
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public final void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(parsed(chain), CertificatePurpose.SERVER);
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServer(parsed(chain), engine.getPeerHost(), engine.getSSLParameters());
    }

    @Override
    public final void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        SSLSocket secure = (SSLSocket) socket;
        checkServer(parsed(chain), secure.getHandshakeSession().getPeerHost(), secure.getSSLParameters());
    }

    /** The host is checked unless the caller has turned that off with an empty algorithm. An unknown host matches nothing. */
    private void checkServer(List<X509Certificate> presented, String host, SSLParameters parameters)
            throws CertificateException {
        check(presented, CertificatePurpose.SERVER);
        if (!"".equals(parameters.getEndpointIdentificationAlgorithm())
                && (host == null || !AlternativeNames.cover(presented.get(0), host))) {
            throw new RefusedCertificateException(
                    presented.get(0), "does not name " + host + " among its subject alternative names");
        }
    }

    /** BoringSSL passes wrappers that parse on demand. The JDK caches its own objects, along with their verified signatures. */
    private static List<X509Certificate> parsed(X509Certificate[] chain) throws CertificateException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> parsed = new ArrayList<>();
        for (X509Certificate certificate : chain) {
            parsed.add(
                    (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(certificate.getEncoded())));
        }
        return parsed;
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return verifier.authorities().toArray(X509Certificate[]::new);
    }
}
