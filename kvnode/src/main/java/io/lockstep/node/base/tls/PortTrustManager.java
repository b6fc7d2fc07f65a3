package io.lockstep.node.base.tls;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Trusts a certificate that one of a port's authorities has signed, and that passes the port's own check. */
final class PortTrustManager extends X509ExtendedTrustManager {
    private static final String SERVER = "1.3.6.1.5.5.7.3.1";
    private static final String ANY = "2.5.29.37.0";

    /** Java's clients accept no handshake message above 32 KiB. Without names of issuers, a client sends what it has. */
    private static final int MAX_ISSUER_BYTES = 30 << 10;

    /** A port's additional check, which throws if the other side's certificate is not accepted. */
    interface Check {
        void accept(X509Certificate[] chain) throws CertificateException;
    }

    private final X509ExtendedTrustManager authorities;
    private final Check check;

    PortTrustManager(List<X509Certificate> trusted, Check check) throws IOException {
        this.check = check;
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate authority : trusted) {
                store.setCertificateEntry("authority " + store.size(), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            authorities = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IOException("the CA certificates can't be used: " + e.getMessage(), e);
        }
    }

    /**
     * Checks that a certificate is valid for a server, as every member's is. So where clients and members share a CA, a
     * client-only certificate can't be used to pose as a member.
     *
     * <p>As in Go, the extended key usage of every certificate in the presented chain counts. A certificate without
     * one, which many private CAs issue, is valid for all purposes.
     */
    static void requireServer(X509Certificate[] chain) throws CertificateException {
        for (X509Certificate certificate : chain) {
            List<String> purposes = certificate.getExtendedKeyUsage();
            if (purposes != null && !purposes.contains(SERVER) && !purposes.contains(ANY)) {
                throw new CertificateException("the certificate of " + chain[0].getSubjectX500Principal()
                        + " is not valid for servers, as a member's must be (extended key usage of "
                        + certificate.getSubjectX500Principal() + ")");
            }
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        authorities.checkClientTrusted(chain, authType, engine);
        check.accept(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        authorities.checkClientTrusted(chain, authType, socket);
        check.accept(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.checkClientTrusted(chain, authType);
        check.accept(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        String host = engine.getPeerHost();
        if (host == null || host.indexOf('_') < 0) {
            authorities.checkServerTrusted(chain, authType, engine);
        } else {
            // Check the host name separately, because the JDK refuses a name with an underscore, whatever the
            // certificate says.
            authorities.checkServerTrusted(chain, authType);
            if (!CertificateNames.coversAny(chain[0], List.of(host))) {
                throw new CertificateException(
                        "the certificate of " + chain[0].getSubjectX500Principal() + " does not name " + host);
            }
        }
        check.accept(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        authorities.checkServerTrusted(chain, authType, socket);
        check.accept(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.checkServerTrusted(chain, authType);
        check.accept(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        X509Certificate[] issuers = authorities.getAcceptedIssuers();
        int bytes = Arrays.stream(issuers)
                .mapToInt(issuer -> 2 + issuer.getSubjectX500Principal().getEncoded().length)
                .sum();
        return bytes <= MAX_ISSUER_BYTES ? issuers : new X509Certificate[0];
    }
}
