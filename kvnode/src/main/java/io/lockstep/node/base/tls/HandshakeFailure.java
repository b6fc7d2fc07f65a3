package io.lockstep.node.base.tls;

import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLHandshakeException;

/** Explains to an operator why a TLS handshake failed. */
public final class HandshakeFailure {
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
        if (cause instanceof SSLHandshakeException && message.contains("Empty client certificate chain")) {
            return "it showed no certificate";
        }
        return message;
    }
}
