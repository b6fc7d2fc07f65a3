package io.lockstep.proto.pem;

import static io.lockstep.proto.pem.CertificateExtension.POLICY_CONSTRAINTS;
import static io.lockstep.proto.pem.CertificateExtension.POLICY_MAPPINGS;
import static io.lockstep.proto.pem.CertificateExtension.SUBJECT_ALTERNATIVE_NAME;

import io.lockstep.proto.pem.RefusedCertificateException.Kind;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * Decides whether a certificate is valid, for both ports and for every client. It follows Go's {@code crypto/x509}, so that
 * it admits nobody whom etcd refuses.
 *
 * <p>The JDK's trust manager does not do that. It uses only the name and key of a trusted CA, and so ignores that CA's dates
 * and limits. It also ignores the extended key usage of issuers, but insists on a key usage that Go ignores.
 *
 * <p>This class therefore searches for a path from the certificate to a trusted CA, and applies {@link CertificateRules} to
 * all of it. The JDK's path validation checks the signatures, the policies and Java's {@code
 * jdk.certpath.disabledAlgorithms}. There may be several paths, for example if a CA was renewed with the same key, or is
 * cross-signed. One valid path is enough.
 */
public final class CertificateVerifier {
    /** Go's bound. The other side could otherwise send certificates that form millions of paths. */
    private static final int MAX_ISSUERS_TRIED = 100;

    private final List<X509Certificate> authorities;
    private final Map<X500Principal, List<X509Certificate>> bySubject;

    /** @param authorities the trusted CAs, and certificates that are trusted by themselves */
    public CertificateVerifier(List<X509Certificate> authorities) {
        this.authorities = List.copyOf(authorities);
        this.bySubject = authorities.stream().collect(Collectors.groupingBy(X509Certificate::getSubjectX500Principal));
    }

    public List<X509Certificate> authorities() {
        return authorities;
    }

    /**
     * Returns a valid path, from the first certificate to a trusted one.
     *
     * @param presented the other side's own certificate, followed by any others in any order
     * @throws RefusedCertificateException if there is no such path
     */
    public List<X509Certificate> verify(List<X509Certificate> presented, Set<CertificatePurpose> purposes, Instant now)
            throws RefusedCertificateException {
        for (X509Certificate certificate : presented) {
            CertificateRules.checkPresented(certificate);
        }
        X509Certificate own = presented.get(0);
        CertificateRules.checkUse(own, purposes);
        if (trusted(own.getSubjectX500Principal()).contains(own)) {
            CertificateRules.checkDates(own, now);
            return List.of(own);
        }
        return new PathSearch(presented, purposes, now).complete(List.of(own));
    }

    /** Checks what does not depend on other certificates. No path with this certificate is valid if this fails. */
    public static void checkAlone(X509Certificate certificate, Set<CertificatePurpose> purposes, Instant now)
            throws RefusedCertificateException {
        CertificateFormat.check(certificate);
        CertificateRules.checkUse(certificate, purposes);
        CertificateRules.checkDates(certificate, now);
    }

    private List<X509Certificate> trusted(X500Principal subject) {
        return bySubject.getOrDefault(subject, List.of());
    }

    /** A depth-first search, which tries the trusted issuers first. */
    private final class PathSearch {
        private final List<X509Certificate> presented;
        private final Set<CertificatePurpose> purposes;
        private final Instant now;
        private int issuersTried;

        PathSearch(List<X509Certificate> presented, Set<CertificatePurpose> purposes, Instant now) {
            this.presented = presented;
            this.purposes = purposes;
            this.now = now;
        }

        /** Extends the path to a trusted CA, or throws the most specific reason for which no issuer leads to one. */
        List<X509Certificate> complete(List<X509Certificate> path) throws RefusedCertificateException {
            X509Certificate last = path.get(path.size() - 1);
            CertificateRules.checkSignatureAlgorithm(last);
            RefusedCertificateException refusal = null;
            for (X509Certificate issuer : possibleIssuers(path)) {
                if (++issuersTried > MAX_ISSUERS_TRIED) {
                    throw new RefusedCertificateException(path.get(0), "has too many possible issuers");
                }
                try {
                    if (hasSigned(issuer, last)) {
                        return through(issuer, path);
                    }
                } catch (RefusedCertificateException e) {
                    if (refusal == null || e.kind().compareTo(refusal.kind()) > 0) {
                        refusal = e;
                    }
                }
            }
            throw refusal != null ? refusal : unknownCa(path);
        }

        private List<X509Certificate> possibleIssuers(List<X509Certificate> path) {
            X500Principal name = path.get(path.size() - 1).getIssuerX500Principal();
            Stream<X509Certificate> sent = presented.stream()
                    .filter(certificate -> certificate.getSubjectX500Principal().equals(name));
            return Stream.concat(trusted(name).stream(), sent)
                    .distinct()
                    .filter(issuer -> path.stream().noneMatch(below -> isSame(below, issuer)))
                    .toList();
        }

        private List<X509Certificate> through(X509Certificate issuer, List<X509Certificate> below)
                throws RefusedCertificateException {
            boolean isTrusted = trusted(issuer.getSubjectX500Principal()).contains(issuer);
            if (isTrusted) {
                CertificateFormat.check(issuer);
            }
            CertificateRules.checkUse(issuer, purposes);
            CertificateRules.checkIsCa(issuer, isTrusted);
            CertificateRules.checkLimits(issuer, below);
            List<X509Certificate> path = new ArrayList<>(below);
            path.add(issuer);
            if (!isTrusted) {
                return complete(path);
            }
            for (X509Certificate certificate : path) {
                CertificateRules.checkDates(certificate, now);
            }
            validate(path);
            return path;
        }

        /** The JDK gets each link alone if that is enough, because it would hold a common name against name constraints. */
        private void validate(List<X509Certificate> path) throws RefusedCertificateException {
            int step = path.stream().anyMatch(CertificateVerifier::needsWholePath) ? path.size() - 1 : 1;
            for (int i = 0; i + step < path.size(); i += step) {
                validateByJdk(path.subList(i, i + step), path.get(i + step), now);
            }
        }
    }

    /** Whether a certificate has limits that only the JDK checks, such as constraints on subjects. */
    private static boolean needsWholePath(X509Certificate certificate) {
        return POLICY_CONSTRAINTS.isIn(certificate)
                || POLICY_MAPPINGS.isIn(certificate)
                || !NameConstraints.of(certificate)
                        .map(NameConstraints::hasOnlyKnownKinds)
                        .orElse(true);
    }

    /** Whether both certificates are for the same names and key, so that a path with both has a loop. */
    private static boolean isSame(X509Certificate one, X509Certificate other) {
        return one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
                && Arrays.equals(
                        one.getPublicKey().getEncoded(), other.getPublicKey().getEncoded())
                && Arrays.equals(SUBJECT_ALTERNATIVE_NAME.bytesIn(one), SUBJECT_ALTERNATIVE_NAME.bytesIn(other));
    }

    /** The JDK's certificates remember the result, so its path validation does not verify the signature again. */
    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    private static void validateByJdk(List<X509Certificate> path, X509Certificate issuer, Instant now)
            throws RefusedCertificateException {
        try {
            // With the issuer's whole certificate, the JDK would also compare key identifiers, which Go takes as hints.
            PKIXParameters parameters = new PKIXParameters(
                    Set.of(new TrustAnchor(issuer.getSubjectX500Principal(), issuer.getPublicKey(), null)));
            parameters.setRevocationEnabled(false);
            parameters.setPolicyQualifiersRejected(false);
            parameters.setDate(Date.from(now));
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
        } catch (CertPathValidatorException e) {
            throw new RefusedCertificateException(
                    path.get(Math.max(0, e.getIndex())), "fails Java's path validation: " + e.getMessage());
        } catch (GeneralSecurityException e) {
            throw new RefusedCertificateException(path.get(0), "can't be validated by this Java: " + e.getMessage());
        }
    }

    private static RefusedCertificateException unknownCa(List<X509Certificate> path) {
        X500Principal issuer = path.get(path.size() - 1).getIssuerX500Principal();
        return new RefusedCertificateException(
                Kind.UNKNOWN_CA, path.get(0), "is not from a trusted CA (its issuer is " + issuer + ")");
    }
}
