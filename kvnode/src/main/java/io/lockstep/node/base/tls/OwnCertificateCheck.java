package io.lockstep.node.base.tls;

import static io.lockstep.proto.pem.CertificatePurpose.CLIENT;
import static io.lockstep.proto.pem.CertificatePurpose.SERVER;

import io.lockstep.proto.pem.AlternativeNames;
import io.lockstep.proto.pem.CertificatePurpose;
import io.lockstep.proto.pem.CertificateVerifier;
import io.lockstep.proto.pem.RefusedCertificateException;
import io.lockstep.proto.pem.RefusedCertificateException.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Judges a node's own certificates and CAs as handshakes will, so that the node can say at its start what will be refused.
 *
 * @param hosts the hosts that the port advertises
 */
public record OwnCertificateCheck(List<String> hosts, Instant now) {
    /**
     * @param text one line with the file, the cause and the remedy
     * @param locksOut whether all other members will refuse this one, whatever their CA files and clocks say
     */
    public record Problem(String text, boolean locksOut) {}

    /** @throws IOException with a one-line message that says what is wrong with the files */
    public List<Problem> ofClientPort(PemFiles files) throws IOException {
        KeyMaterial own = KeyMaterial.load(files);
        // The clients' CA is often not the one that has signed the port's certificate.
        Optional<Problem> ofCertificate = refusal(own.chain(), own, EnumSet.of(SERVER))
                .filter(refusal -> refusal.kind() != Kind.UNKNOWN_CA)
                .or(() -> refusalAlone(own.chain().get(0), EnumSet.of(SERVER)))
                .or(() -> hostOnlyInCommonName(own.chain().get(0)))
                .map(refusal -> new Problem(text("clients", files.certificate(), refusal), false));
        return Stream.of(ofCertificate, ofAuthorities(files, own, EnumSet.of(CLIENT)))
                .flatMap(Optional::stream)
                .toList();
    }

    /** @throws IOException with a one-line message that says what is wrong with the files */
    public List<Problem> ofPeerPort(MemberTls tls) throws IOException {
        KeyMaterial own = KeyMaterial.load(tls.files());
        boolean isSplit = tls.outgoing().isPresent();
        Set<CertificatePurpose> purposes = isSplit ? EnumSet.of(SERVER) : EnumSet.of(SERVER, CLIENT);
        List<Problem> problems = new ArrayList<>();
        refusal(own.chain(), own, purposes)
                .or(() -> hostOnlyInCommonName(own.chain().get(0)))
                .ifPresent(refusal -> problems.add(ofMember(tls.files(), refusal)));
        if (isSplit) {
            PemFiles outgoing = tls.outgoing().orElseThrow();
            refusal(KeyMaterial.load(outgoing).chain(), own, EnumSet.of(CLIENT))
                    .ifPresent(refusal -> problems.add(ofMember(outgoing, refusal)));
        }
        ofAuthorities(tls.files(), own, isSplit ? Set.of() : purposes).ifPresent(problems::add);
        return problems;
    }

    private static Problem ofMember(PemFiles files, RefusedCertificateException refusal) {
        String who = refusal.kind() == Kind.UNKNOWN_CA ? "members with this member's CA file" : "other members";
        return new Problem(text(who, files.certificate(), refusal), refusal.kind() == Kind.OTHER);
    }

    private static String text(String who, Path file, RefusedCertificateException refusal) {
        return who + " will refuse \"" + file + "\", because " + refusal.getMessage() + "; "
                + (refusal.kind() == Kind.DATES ? "renew it, or correct the clock" : "replace that certificate");
    }

    private Optional<RefusedCertificateException> refusal(
            List<X509Certificate> chain, KeyMaterial port, Set<CertificatePurpose> purposes) {
        try {
            new CertificateVerifier(port.authorities().orElse(List.of())).verify(chain, purposes, now);
            return Optional.empty();
        } catch (RefusedCertificateException refused) {
            return Optional.of(refused);
        }
    }

    private Optional<RefusedCertificateException> refusalAlone(
            X509Certificate certificate, Set<CertificatePurpose> purposes) {
        try {
            CertificateVerifier.checkAlone(certificate, purposes, now);
            return Optional.empty();
        } catch (RefusedCertificateException refused) {
            return Optional.of(refused);
        }
    }

    /** A certificate that does not mention the host at all may be meant for another address, such as a load balancer's. */
    private Optional<RefusedCertificateException> hostOnlyInCommonName(X509Certificate own) {
        return CertificateNames.commonName(own)
                .filter(name -> hosts.stream().anyMatch(host -> AlternativeNames.matches(name, host)))
                .filter(name -> !CertificateNames.coversAny(own, hosts))
                .map(name -> new RefusedCertificateException(
                        own, "names its host only in its common name, and not among its subject alternative names"));
    }

    /** The file may hold an old CA next to its successor, so one that can't be used never stops the start. */
    private Optional<Problem> ofAuthorities(PemFiles files, KeyMaterial port, Set<CertificatePurpose> purposes) {
        List<RefusedCertificateException> refusals = port.authorities().orElse(List.of()).stream()
                .flatMap(authority -> refusalAlone(authority, purposes).stream())
                .toList();
        String others = refusals.size() > 1 ? ", and " + (refusals.size() - 1) + " more can't be used" : "";
        return refusals.stream()
                .findFirst()
                .map(first -> new Problem(
                        "\"" + files.authorities().orElseThrow() + "\" holds a CA that admits nobody: "
                                + first.getMessage() + others + "; replace or remove it",
                        false));
    }
}
