package io.lockstep.proto.pem;

import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.security.auth.x500.X500Principal;

/** Says in one line which certificate is refused, and why. */
public final class RefusedCertificateException extends CertificateException {
    private static final long serialVersionUID = 1L;

    /** The kinds of cause, from the least to the most specific. */
    public enum Kind {
        UNKNOWN_CA,
        OTHER,
        /** A certificate of the path has expired or is not valid yet, and nothing else is wrong. */
        DATES
    }

    private final Kind kind;

    /** @param why continues the sentence "the certificate of NAME" */
    public RefusedCertificateException(X509Certificate certificate, String why) {
        this(Kind.OTHER, certificate, why);
    }

    RefusedCertificateException(Kind kind, X509Certificate certificate, String why) {
        super("the certificate of " + name(certificate.getSubjectX500Principal()) + " " + why);
        this.kind = kind;
        if (kind == Kind.DATES) {
            // Both providers of TLS choose the alert "certificate_expired" by this cause.
            initCause(new CertPathValidatorException(getMessage(), null, null, -1, BasicReason.EXPIRED));
        }
    }

    public Kind kind() {
        return kind;
    }

    static String name(X500Principal principal) {
        String name = principal.toString();
        return name.isEmpty() ? "an empty subject" : name;
    }
}
