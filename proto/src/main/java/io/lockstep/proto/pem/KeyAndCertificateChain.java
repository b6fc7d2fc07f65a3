package io.lockstep.proto.pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The private key and certificates with which one side of a TLS connection authenticates itself.
 *
 * @param chain the key's certificate first, and each certificate followed by that of its issuer
 */
public record KeyAndCertificateChain(PrivateKey key, List<X509Certificate> chain) {
    /** @throws IOException with a one-line message that names the file and what is wrong with it */
    public static KeyAndCertificateChain read(Path certificateFile, Path keyFile) throws IOException {
        List<X509Certificate> chain = ordered(Certificates.read(certificateFile));
        PrivateKey key = PrivateKeys.read(keyFile);
        if (!PublicKeys.isPair(key, chain.get(0).getPublicKey())) {
            // A mismatch also occurs during a certificate renewal, when only one of the two files has been replaced so
            // far.
            throw new IOException("\"" + keyFile + "\" is not the key of \"" + certificateFile + "\"");
        }
        return new KeyAndCertificateChain(key, chain);
    }

    /**
     * Builds the chain of the first certificate. Go accepts unordered, duplicate and unrelated certificates after the
     * first one, but the JDK accepts only a proper chain.
     */
    private static List<X509Certificate> ordered(List<X509Certificate> all) {
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(all.get(0));
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            next = all.stream()
                    .filter(other -> other.getSubjectX500Principal().equals(last.getIssuerX500Principal()))
                    .filter(other -> !chain.contains(other))
                    .findFirst();
        }
        return List.copyOf(chain);
    }

    /** Returns a description that does not reveal the key. */
    @Override
    public String toString() {
        return "the key of " + chain.get(0).getSubjectX500Principal();
    }
}
