package io.lockstep.proto.pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.security.auth.x500.X500Principal;

/**
 * The private key and certificates with which one side of a TLS connection authenticates itself.
 *
 * @param chain the key's certificate first, and then the file's other certificates, such as one issuer signed by two roots
 */
public record KeyAndCertificateChain(PrivateKey key, List<X509Certificate> chain) {
    /**
     * The kind of store in memory through which the key is passed to TLS. The default kind refuses a chain with more than one
     * path, and spends 10,000 rounds of PBKDF2 on the key.
     */
    public static final String KEY_STORE_TYPE = "JKS";

    /** The JDK's TLS refuses a client that sends more certificates. */
    private static final int MAX_CERTIFICATES = 8;

    /** @throws IOException with a one-line message that names the file and what is wrong with it */
    public static KeyAndCertificateChain read(Path certificateFile, Path keyFile) throws IOException {
        List<X509Certificate> chain =
                Certificates.read(certificateFile).stream().distinct().toList();
        PrivateKey key = PrivateKeys.read(keyFile);
        if (!PublicKeys.isPair(key, chain.get(0).getPublicKey())) {
            // A mismatch also occurs during a certificate renewal, when only one of the two files has been replaced so
            // far.
            throw new IOException("\"" + keyFile + "\" is not the key of \"" + certificateFile + "\"");
        }
        return new KeyAndCertificateChain(key, chain.size() <= MAX_CERTIFICATES ? chain : withoutUnrelated(chain));
    }

    /** Returns the first certificate and its possible issuers, for a file to which a whole bundle of CAs was appended. */
    private static List<X509Certificate> withoutUnrelated(List<X509Certificate> all) {
        List<X509Certificate> related = new ArrayList<>(all.subList(0, 1));
        for (int i = 0; i < related.size(); i++) {
            X500Principal issuer = related.get(i).getIssuerX500Principal();
            related.addAll(all.stream()
                    .filter(other -> other.getSubjectX500Principal().equals(issuer) && !related.contains(other))
                    .toList());
        }
        return List.copyOf(related);
    }

    /** Returns what presents this chain in a handshake. */
    public KeyManagerFactory keyManagers() throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(KEY_STORE_TYPE);
            store.load(null, null);
            store.setKeyEntry("own", key, new char[0], chain.toArray(X509Certificate[]::new));
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, new char[0]);
            return factory;
        } catch (GeneralSecurityException e) {
            throw new IOException(this + " can't be used: " + e.getMessage(), e);
        }
    }

    /** Returns a description that does not reveal the key. */
    @Override
    public String toString() {
        return "the key of " + chain.get(0).getSubjectX500Principal();
    }
}
