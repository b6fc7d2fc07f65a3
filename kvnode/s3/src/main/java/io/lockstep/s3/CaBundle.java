package io.lockstep.s3;

import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.pem.Certificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** A PEM file of private CAs. The JVM's own CAs stay trusted, because a member may rely on its trust store. */
record CaBundle(String file, String setting) {
    static Optional<CaBundle> of(AwsSettings settings) {
        return settings.variable("AWS_CA_BUNDLE")
                .map(file -> new CaBundle(file, "AWS_CA_BUNDLE"))
                .or(() ->
                        settings.ofProfile("ca_bundle").map(file -> new CaBundle(file, "the AWS profile's ca_bundle")));
    }

    /** The file is read now, and again whenever a server is not trusted, since its CA may have been renewed. */
    TrustManager[] trust() {
        return new TrustManager[] {new Renewing()};
    }

    /** The JDK wraps it with the checks of names and algorithms. */
    private final class Renewing implements X509TrustManager {
        /** Written and read by the threads that connect. */
        private volatile X509TrustManager current = read();

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            try {
                current.checkServerTrusted(chain, authType);
            } catch (CertificateException untrusted) {
                try {
                    current = read();
                } catch (SetupException unreadable) {
                    untrusted.addSuppressed(unreadable);
                    throw untrusted;
                }
                current.checkServerTrusted(chain, authType);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            current.checkClientTrusted(chain, authType);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return current.getAcceptedIssuers();
        }
    }

    private X509TrustManager read() {
        try {
            List<X509Certificate> all = new ArrayList<>(Certificates.read(Path.of(file)));
            all.addAll(List.of(manager(null).getAcceptedIssuers()));
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate authority : all) {
                store.setCertificateEntry("ca" + store.size(), authority);
            }
            return manager(store);
        } catch (IOException | GeneralSecurityException e) {
            throw new SetupException(setting + " must name a PEM file with certificates: " + ExceptionMessages.of(e));
        }
    }

    /** @param store null for the JVM's */
    private static X509TrustManager manager(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }
}
