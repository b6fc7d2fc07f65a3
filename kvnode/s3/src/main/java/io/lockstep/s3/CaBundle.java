package io.lockstep.s3;

import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.pem.RefusedCertificateException;
import io.lockstep.proto.pem.VerifyingTrustManager;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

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

        private final X509TrustManager jvm = manager(Optional.empty());

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            try {
                check(chain, authType);
            } catch (CertificateException untrusted) {
                try {
                    current = read();
                } catch (SetupException unreadable) {
                    untrusted.addSuppressed(unreadable);
                    throw untrusted;
                }
                check(chain, authType);
            }
        }

        private void check(X509Certificate[] chain, String authType) throws CertificateException {
            try {
                current.checkServerTrusted(chain, authType);
            } catch (RefusedCertificateException refused) {
                if (refused.kind() != RefusedCertificateException.Kind.UNKNOWN_CA) {
                    throw refused;
                }
                jvm.checkServerTrusted(chain, authType);
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            current.checkClientTrusted(chain, authType);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return Stream.of(current, jvm)
                    .flatMap(manager -> Stream.of(manager.getAcceptedIssuers()))
                    .toArray(X509Certificate[]::new);
        }
    }

    private X509TrustManager read() {
        return manager(Optional.of(Path.of(file)));
    }

    private X509TrustManager manager(Optional<Path> authorities) {
        try {
            return VerifyingTrustManager.of(authorities);
        } catch (IOException e) {
            throw new SetupException(setting + " must name a PEM file with certificates: " + ExceptionMessages.of(e));
        }
    }
}
