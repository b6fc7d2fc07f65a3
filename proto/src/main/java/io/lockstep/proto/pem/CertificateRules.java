package io.lockstep.proto.pem;

import io.lockstep.proto.pem.RefusedCertificateException.Kind;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What Go requires of each certificate on a path. Unlike the JDK's rules, these also apply to the trusted CA. */
final class CertificateRules {
    /** Larger keys take so long to verify that a stranger could keep a port busy with them. */
    private static final int MAX_RSA_BITS = 8_192;

    private static final int MIN_RSA_BITS = 1_024;
    private static final int KEY_CERT_SIGN = 5;
    private static final String RSA_PSS = "1.2.840.113549.1.1.10";

    /** RSA and ECDSA, each with SHA-256, SHA-384 and SHA-512, and Ed25519. */
    private static final Set<String> SIGNATURES = Set.of(
            "1.2.840.113549.1.1.11",
            "1.2.840.113549.1.1.12",
            "1.2.840.113549.1.1.13",
            "1.2.840.10045.4.3.2",
            "1.2.840.10045.4.3.3",
            "1.2.840.10045.4.3.4",
            "1.3.101.112");

    private static final Map<String, Integer> PSS_SALT_BYTES = Map.of("SHA-256", 32, "SHA-384", 48, "SHA-512", 64);

    private CertificateRules() {}

    /** Checks a certificate that the other side has sent, whether or not it is on the path. */
    static void checkPresented(X509Certificate certificate) throws RefusedCertificateException {
        CertificateFormat.check(certificate);
        if (certificate.getPublicKey() instanceof RSAPublicKey rsa
                && rsa.getModulus().bitLength() > MAX_RSA_BITS) {
            throw new RefusedCertificateException(certificate, "has an RSA key of more than " + MAX_RSA_BITS + " bits");
        }
    }

    /** Checks what does not depend on the certificate's place on the path, or on the time. */
    static void checkUse(X509Certificate certificate, Set<CertificatePurpose> purposes)
            throws RefusedCertificateException {
        for (String oid : CertificateFormat.criticalOids(certificate)) {
            if (!isUnderstood(certificate, oid)) {
                throw new RefusedCertificateException(
                        certificate, "has a critical extension that can't be checked (" + oid + ")");
            }
        }
        if (!isSupported(certificate.getPublicKey())) {
            throw new RefusedCertificateException(
                    certificate,
                    "has a key that is neither ECDSA, Ed25519 nor RSA with " + MIN_RSA_BITS + " bits or more");
        }
        for (CertificatePurpose purpose : purposes) {
            purpose.require(certificate);
        }
    }

    private static boolean isUnderstood(X509Certificate certificate, String oid) {
        return CertificateExtension.withOid(oid)
                .filter(extension -> switch (extension) {
                    case SUBJECT_ALTERNATIVE_NAME ->
                        !AlternativeNames.of(certificate).isEmpty();
                    case NAME_CONSTRAINTS ->
                        NameConstraints.of(certificate).orElseThrow().hasOnlyKnownKinds();
                    default -> true;
                })
                .isPresent();
    }

    private static boolean isSupported(PublicKey key) {
        if (key instanceof RSAPublicKey rsa) {
            return key.getAlgorithm().equals("RSA") && rsa.getModulus().bitLength() >= MIN_RSA_BITS;
        }
        return key instanceof EdECPublicKey edwards
                ? edwards.getParams().getName().equals("Ed25519")
                : key.getAlgorithm().equals("EC");
    }

    static void checkSignatureAlgorithm(X509Certificate certificate) throws RefusedCertificateException {
        String oid = certificate.getSigAlgOID();
        if (oid.equals(RSA_PSS) ? !hasUsualPssParameters(certificate) : !SIGNATURES.contains(oid)) {
            throw new RefusedCertificateException(
                    certificate,
                    "is signed with " + certificate.getSigAlgName() + ", but needs SHA-256, SHA-384 or SHA-512"
                            + (oid.equals(RSA_PSS) ? ", and a salt as long as that hash" : ""));
        }
    }

    private static boolean hasUsualPssParameters(X509Certificate certificate) {
        byte[] encoded = certificate.getSigAlgParams();
        if (encoded == null) {
            return false;
        }
        try {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
            parameters.init(encoded);
            PSSParameterSpec pss = parameters.getParameterSpec(PSSParameterSpec.class);
            return PSS_SALT_BYTES.getOrDefault(pss.getDigestAlgorithm(), -1) == pss.getSaltLength()
                    && pss.getMGFParameters() instanceof MGF1ParameterSpec mask
                    && mask.getDigestAlgorithm().equals(pss.getDigestAlgorithm());
        } catch (GeneralSecurityException | IOException damaged) {
            return false;
        }
    }

    /** A trusted certificate from before version 3 has no extensions in which it could say that it is a CA. */
    static void checkIsCa(X509Certificate issuer, boolean isTrusted) throws RefusedCertificateException {
        if (issuer.getBasicConstraints() < 0 && !(isTrusted && issuer.getVersion() < 3)) {
            throw new RefusedCertificateException(issuer, "is not that of a CA (basic constraints)");
        }
        boolean[] usage = issuer.getKeyUsage();
        if (usage != null && !usage[KEY_CERT_SIGN]) {
            throw new RefusedCertificateException(issuer, "may not sign certificates (key usage)");
        }
    }

    /** @param below the path so far, which begins with the other side's own certificate and ends with one that the issuer has signed */
    static void checkLimits(X509Certificate issuer, List<X509Certificate> below) throws RefusedCertificateException {
        X509Certificate signed = below.get(below.size() - 1);
        if (!Arrays.equals(
                signed.getIssuerX500Principal().getEncoded(),
                issuer.getSubjectX500Principal().getEncoded())) {
            throw new RefusedCertificateException(
                    signed, "spells or encodes its issuer's name differently from its CA");
        }
        int maxIntermediates = issuer.getBasicConstraints();
        if (maxIntermediates >= 0 && below.size() - 1 > maxIntermediates) {
            throw new RefusedCertificateException(
                    issuer, "allows only " + maxIntermediates + " CAs below it (path length)");
        }
        Optional<NameConstraints> constraints = NameConstraints.of(issuer);
        if (constraints.isPresent()) {
            for (X509Certificate certificate : below) {
                checkNames(certificate, constraints.get(), issuer);
            }
        }
    }

    private static void checkNames(X509Certificate certificate, NameConstraints constraints, X509Certificate issuer)
            throws RefusedCertificateException {
        for (Der.Element name : AlternativeNames.of(certificate)) {
            if (!constraints.allows(name)) {
                throw new RefusedCertificateException(
                        certificate,
                        "names " + AlternativeNames.describe(name) + ", which the name constraints of "
                                + issuer.getSubjectX500Principal() + " do not allow");
            }
        }
    }

    static void checkDates(X509Certificate certificate, Instant now) throws RefusedCertificateException {
        Instant start = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        if (now.isAfter(end)) {
            throw new RefusedCertificateException(Kind.DATES, certificate, "has expired (NotAfter: " + end + ")");
        }
        if (now.isBefore(start)) {
            throw new RefusedCertificateException(
                    Kind.DATES, certificate, "is not valid yet (NotBefore: " + start + ")");
        }
    }
}
