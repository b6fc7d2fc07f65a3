package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.CertificatePurpose;
import io.lockstep.proto.pem.VerifyingTrustManager;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Trusts a certificate that one of a port's authorities has signed, and that passes the port's own check. */
final class PortTrustManager extends VerifyingTrustManager {
    /** Java's clients accept no handshake message above 32 KiB. Without names of issuers, a client sends what it has. */
    private static final int MAX_ISSUER_BYTES = 30 << 10;

    /** A port's additional check, which throws if the other side's certificate is not accepted. */
    interface Check {
        /** @param path the verified path, from the other side's own certificate to the trusted CA */
        void accept(List<X509Certificate> presented, List<X509Certificate> path) throws CertificateException;
    }

    private final boolean onlyServers;
    private final Check check;

    /**
     * @param onlyServers whether a caller's certificate must also be valid for a server, as every member's is. So where
     *     clients and members share a CA, a client-only certificate can't be used to pose as a member
     */
    PortTrustManager(List<X509Certificate> trusted, boolean onlyServers, Check check) {
        super(trusted);
        this.onlyServers = onlyServers;
        this.check = check;
    }

    @Override
    protected void check(List<X509Certificate> presented, CertificatePurpose purpose) throws CertificateException {
        Set<CertificatePurpose> purposes =
                onlyServers ? EnumSet.of(purpose, CertificatePurpose.SERVER) : EnumSet.of(purpose);
        check.accept(presented, verify(presented, purposes));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        X509Certificate[] issuers = super.getAcceptedIssuers();
        int bytes = Arrays.stream(issuers)
                .mapToInt(issuer -> 2 + issuer.getSubjectX500Principal().getEncoded().length)
                .sum();
        return bytes <= MAX_ISSUER_BYTES ? issuers : new X509Certificate[0];
    }
}
