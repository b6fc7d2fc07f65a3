package io.lockstep.node.base.tls;

import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains to an operator why a TLS handshake failed. */
public final class HandshakeFailure {
    /** BoringSSL's name for what the JDK calls an empty certificate chain. */
    static final String NO_CERTIFICATE = "PEER_DID_NOT_RETURN_A_CERTIFICATE";

    private static final Pattern NATIVE_ERROR = Pattern.compile("OPENSSL_internal:((?:SSLV3|TLSV1)_ALERT_)?(\\w+)");

    private static final Pattern CERTIFICATE_ALERT =
            Pattern.compile("Received fatal alert: (\\w*certificate\\w*|unknown_ca)");

    private HandshakeFailure() {}

    /**
     * Returns a phrase that refers to the other side as "it", such as "its certificate has expired (NotAfter: ...)".
     */
    public static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String message = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        if (cause instanceof CertificateExpiredException) {
            return "its certificate has expired (" + message + ")";
        }
        if (cause instanceof CertificateNotYetValidException) {
            return "its certificate is not valid yet (" + message + ")";
        }
        if (message.contains("Empty client certificate chain") || message.contains(NO_CERTIFICATE)) {
            return "it showed no certificate";
        }
        return inWords(message);
    }

    /** Returns the name of the alert with which the other side has refused this side's certificate, if it has. */
    public static Optional<String> certificateAlert(Throwable failure) {
        Matcher alert = CERTIFICATE_ALERT.matcher(reason(failure));
        return alert.find() ? Optional.of(alert.group(1)) : Optional.empty();
    }

    /** Replaces an error code of BoringSSL by words, and returns other messages unchanged. An alert gets the JDK's wording. */
    public static String inWords(String message) {
        Matcher error = NATIVE_ERROR.matcher(message);
        if (!error.find()) {
            return message;
        }
        String code = error.group(2).toLowerCase(Locale.ROOT);
        return error.group(1) == null ? code.replace('_', ' ') : "Received fatal alert: " + code;
    }
}
