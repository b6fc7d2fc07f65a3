package io.lockstep.proto.pem;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The extensions of a certificate that Go reads. */
enum CertificateExtension {
    SUBJECT_KEY_IDENTIFIER("2.5.29.14", Der.OCTET_STRING, false),
    KEY_USAGE("2.5.29.15", Der.BIT_STRING, true),
    SUBJECT_ALTERNATIVE_NAME("2.5.29.17", Der.SEQUENCE, true),
    BASIC_CONSTRAINTS("2.5.29.19", Der.SEQUENCE, true),
    NAME_CONSTRAINTS("2.5.29.30", Der.SEQUENCE, true),
    CRL_DISTRIBUTION_POINTS("2.5.29.31", Der.SEQUENCE, true),
    CERTIFICATE_POLICIES("2.5.29.32", Der.SEQUENCE, true),
    POLICY_MAPPINGS("2.5.29.33", Der.SEQUENCE, true),
    AUTHORITY_KEY_IDENTIFIER("2.5.29.35", Der.SEQUENCE, false),
    POLICY_CONSTRAINTS("2.5.29.36", Der.SEQUENCE, true),
    EXTENDED_KEY_USAGE("2.5.29.37", Der.SEQUENCE, true),
    INHIBIT_ANY_POLICY("2.5.29.54", Der.INTEGER, true),
    AUTHORITY_INFORMATION_ACCESS("1.3.6.1.5.5.7.1.1", Der.SEQUENCE, false);

    private final String oid;
    private final int tag;
    private final boolean mayBeCritical;

    CertificateExtension(String oid, int tag, boolean mayBeCritical) {
        this.oid = oid;
        this.tag = tag;
        this.mayBeCritical = mayBeCritical;
    }

    static Optional<CertificateExtension> withOid(String oid) {
        for (CertificateExtension extension : values()) {
            if (extension.oid.equals(oid)) {
                return Optional.of(extension);
            }
        }
        return Optional.empty();
    }

    boolean mayBeCritical() {
        return mayBeCritical;
    }

    boolean isIn(X509Certificate certificate) {
        return bytesIn(certificate).length > 0;
    }

    /** Returns no bytes if the certificate lacks this extension. */
    byte[] bytesIn(X509Certificate certificate) {
        return Objects.requireNonNullElse(certificate.getExtensionValue(oid), new byte[0]);
    }

    /** Throws as {@link Der} does if the value is damaged. */
    Optional<Der.Element> valueIn(X509Certificate certificate) {
        return Optional.ofNullable(certificate.getExtensionValue(oid))
                .map(wrapped -> Der.first(Der.first(wrapped, Der.OCTET_STRING).content(), tag));
    }

    /** Returns the elements of a value that is a sequence, or none if the certificate lacks this extension. */
    List<Der.Element> elementsIn(X509Certificate certificate) {
        return valueIn(certificate).map(Der.Element::children).orElse(List.of());
    }
}
