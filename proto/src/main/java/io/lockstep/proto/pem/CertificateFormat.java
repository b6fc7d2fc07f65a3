package io.lockstep.proto.pem;

import java.nio.BufferUnderflowException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Refuses the certificates that Go does not parse, although the JDK does. The JDK skips a damaged extension unless it is
 * critical, and would so skip the limit that the extension sets.
 */
final class CertificateFormat {
    private static final int PRINTABLE_STRING = 0x13;
    private static final Pattern PRINTABLE = Pattern.compile("[a-zA-Z0-9 '()+,./:=?*&-]*");

    private CertificateFormat() {}

    static void check(X509Certificate certificate) throws RefusedCertificateException {
        if (certificate.getSerialNumber().signum() < 0) {
            throw new RefusedCertificateException(certificate, "has a negative serial number");
        }
        if (!hasWellFormedSubject(certificate)) {
            throw new RefusedCertificateException(
                    certificate, "has a character in its subject that a PrintableString may not contain");
        }
        for (String oid : criticalOids(certificate)) {
            checkExtension(certificate, oid, true);
        }
        for (String oid : Objects.requireNonNullElse(certificate.getNonCriticalExtensionOIDs(), Set.<String>of())) {
            checkExtension(certificate, oid, false);
        }
    }

    static Set<String> criticalOids(X509Certificate certificate) {
        return Objects.requireNonNullElse(certificate.getCriticalExtensionOIDs(), Set.of());
    }

    private static boolean hasWellFormedSubject(X509Certificate certificate) {
        return Der.first(certificate.getSubjectX500Principal().getEncoded(), Der.SEQUENCE).children().stream()
                .flatMap(part -> part.children().stream())
                .flatMap(attribute -> attribute.children().stream())
                .allMatch(value -> value.tag() != PRINTABLE_STRING
                        || PRINTABLE.matcher(value.text()).matches());
    }

    private static void checkExtension(X509Certificate certificate, String oid, boolean isCritical)
            throws RefusedCertificateException {
        Optional<CertificateExtension> known = CertificateExtension.withOid(oid);
        if (known.isEmpty()) {
            return;
        }
        if (isCritical && !known.get().mayBeCritical()) {
            throw new RefusedCertificateException(
                    certificate, "may not mark its " + name(known.get()) + " as critical");
        }
        if (!isWellFormed(certificate, known.get())) {
            throw new RefusedCertificateException(certificate, "has a damaged extension (" + name(known.get()) + ")");
        }
    }

    private static boolean isWellFormed(X509Certificate certificate, CertificateExtension extension) {
        try {
            return switch (extension) {
                case SUBJECT_ALTERNATIVE_NAME ->
                    AlternativeNames.of(certificate).stream().allMatch(AlternativeNames::isWellFormed);
                case NAME_CONSTRAINTS ->
                    NameConstraints.of(certificate).orElseThrow().isWellFormed();
                case KEY_USAGE -> certificate.getKeyUsage() != null;
                case EXTENDED_KEY_USAGE -> certificate.getExtendedKeyUsage() != null;
                default -> extension.valueIn(certificate).isPresent();
            };
        } catch (BufferUnderflowException | IllegalArgumentException | CertificateParsingException damaged) {
            return false;
        }
    }

    private static String name(CertificateExtension extension) {
        return extension.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
