package io.lockstep.node.base.tls;

import io.netty.handler.ssl.SslProvider;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses between BoringSSL and the JDK's TLS for each new connection of a port, so that nobody is locked out by the
 * faster one. All event loops of the port call it, hence the lock.
 *
 * <p>A client with an Ed25519 or P-521 key shows BoringSSL no certificate, and so looks like a client that has none. Its
 * host therefore gets the JDK's TLS for its next attempts. If one of those shows such a key, the port keeps to the JDK.
 * The same goes for a certificate without the key usage digitalSignature. Both providers enforce the same rules, so a client gains nothing by provoking this.
 */
final class TlsProviderChoice {
    static final Duration TRIAL = Duration.ofMinutes(3); // gRPC's clients wait for up to two between their attempts
    static final int MAX_HOSTS = 1_024;
    private static final Logger LOG = LoggerFactory.getLogger(TlsProviderChoice.class);

    /** When a handshake of each host last failed, with the oldest failure first. */
    private final Map<String, Long> failedNanos = new LinkedHashMap<>();

    private final String port;
    private boolean needsJdk;

    /** @param port the name of the port, for the log */
    TlsProviderChoice(String port, boolean hasNativeTls) {
        this.port = port;
        this.needsJdk = !hasNativeTls;
    }

    synchronized SslProvider usual() {
        return needsJdk ? SslProvider.JDK : SslProvider.OPENSSL;
    }

    synchronized SslProvider forHost(String host, long nowNanos) {
        Long failed = failedNanos.get(host);
        return failed != null && nowNanos - failed < TRIAL.toNanos() ? SslProvider.JDK : usual();
    }

    synchronized void onFailure(String host, Throwable failure, long nowNanos) {
        if (!NativeTls.mayHaveCaused(failure)) {
            return;
        }
        failedNanos.remove(host);
        failedNanos.put(host, nowNanos);
        if (failedNanos.size() > MAX_HOSTS) {
            failedNanos.remove(failedNanos.keySet().iterator().next());
        }
    }

    /** Takes note of a certificate that the port presents or trusts. */
    synchronized void onCertificate(X509Certificate certificate) {
        if (!needsJdk && !NativeTls.supports(certificate)) {
            String name = "the certificate of " + certificate.getSubjectX500Principal();
            keepToJdk(
                    NativeTls.supportsKeyOf(certificate)
                            ? "BoringSSL needs the key usage digitalSignature, which " + name + " lacks"
                            : "BoringSSL supports only RSA, P-256 and P-384, and " + name + " has another key");
        }
    }

    synchronized void keepToJdk(String reason) {
        needsJdk = true;
        LOG.info("{}: new connections use the JDK's TLS, which is slower, because {}", port, reason);
    }
}
