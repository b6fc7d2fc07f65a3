package io.lockstep.node.base.tls;

import com.google.common.base.Suppliers;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says when BoringSSL may replace the JDK's TLS. The JDK's cryptography is fast only once the optimising compiler has run,
 * which a small container never allows. But BoringSSL knows fewer kinds of key, and ignores the JDK's security settings.
 */
final class NativeTls {
    private static final Logger LOG = LoggerFactory.getLogger(NativeTls.class);
    private static final String SWITCH = "io.netty.handler.ssl.noOpenSsl";
    private static final int DIGITAL_SIGNATURE = 0;
    private static final Set<Integer> CURVE_BITS = Set.of(256, 384);

    /** BoringSSL's errors if the other side can't use any of the signatures or groups that it offers, or has a key that may not sign. */
    private static final List<String> DISAGREEMENTS = List.of(
            HandshakeFailure.NO_CERTIFICATE,
            "ALERT_HANDSHAKE_FAILURE",
            "ALERT_INTERNAL_ERROR", // from the JDK
            "WRONG_SIGNATURE_TYPE",
            "NO_COMMON_SIGNATURE_ALGORITHMS",
            "NO_SHARED_GROUP",
            "KEY_USAGE_BIT_INCORRECT");

    private static final Supplier<Boolean> IS_USABLE = Suppliers.memoize(NativeTls::decide);

    private NativeTls() {}

    /** The first call loads the library, and logs the outcome. */
    static boolean isUsable() {
        return IS_USABLE.get();
    }

    /**
     * Whether BoringSSL can sign and verify a handshake with this certificate. Unlike Go, it insists on the key usage
     * digitalSignature, which the recipe in Kubernetes' manual leaves out.
     */
    static boolean supports(X509Certificate certificate) {
        boolean[] usage = certificate.getKeyUsage();
        return supportsKeyOf(certificate) && (usage == null || usage[DIGITAL_SIGNATURE]);
    }

    static boolean supportsKeyOf(X509Certificate certificate) {
        PublicKey key = certificate.getPublicKey();
        return key instanceof ECPublicKey curve
                ? CURVE_BITS.contains(curve.getParams().getCurve().getField().getFieldSize())
                : key.getAlgorithm().equals("RSA");
    }

    /** Whether a handshake that failed like this might succeed with the JDK's TLS. */
    static boolean mayHaveCaused(Throwable failure) {
        return DISAGREEMENTS.stream().anyMatch(String.valueOf(failure.getMessage())::contains);
    }

    private static boolean decide() {
        Optional<String> obstacle = jdkSetting().or(NativeTls::missingLibrary);
        LOG.info(obstacle.map("TLS uses the JDK's provider, because "::concat).orElse("TLS uses BoringSSL"));
        return obstacle.isEmpty();
    }

    /** Returns the operator's choice about Java's security that BoringSSL would ignore, if there is one. */
    static Optional<String> jdkSetting() {
        String first = Security.getProviders()[0].getName();
        if (!first.equals("SUN")) {
            return Optional.of("Java's first security provider is " + first);
        }
        return System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("jdk.tls.") || name.equals("java.security.properties"))
                .sorted()
                .findFirst()
                .map(name -> "the system property " + name + " is set")
                .or(NativeTls::restrictionOfJdk);
    }

    private static Optional<String> restrictionOfJdk() {
        try {
            SSLContext jdk = SSLContext.getInstance("TLS");
            // This context makes no connection. With the default managers, it would read all of Java's CAs.
            jdk.init(new KeyManager[0], InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            SSLParameters allowed = jdk.getDefaultSSLParameters();
            boolean isUnchanged = jdk.getProvider().getName().equals("SunJSSE")
                    && List.of(allowed.getProtocols()).containsAll(TlsProtocols.ALL.versions())
                    && List.of(allowed.getCipherSuites()).containsAll(TlsProtocols.ALL.cipherSuites());
            return isUnchanged ? Optional.empty() : Optional.of("Java's security settings restrict or replace its TLS");
        } catch (GeneralSecurityException e) {
            return Optional.of("Java's security settings can't be read: " + e.getMessage());
        }
    }

    private static Optional<String> missingLibrary() {
        if (OpenSsl.isAvailable()) {
            return Optional.of(OpenSsl.versionString())
                    .filter(library -> !library.equals("BoringSSL"))
                    .map(library -> "netty's native library is " + library + " instead of BoringSSL");
        }
        Throwable cause = OpenSsl.unavailabilityCause();
        return Optional.of(
                cause instanceof UnsupportedOperationException
                        ? "the system property " + SWITCH + " is set"
                        : "the faster netty-tcnative-boringssl-static can't be loaded: " + cause);
    }
}
