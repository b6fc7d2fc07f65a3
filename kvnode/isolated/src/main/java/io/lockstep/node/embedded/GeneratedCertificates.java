package io.lockstep.node.embedded;

import io.lockstep.proto.pem.CertificateAuthority;
import io.lockstep.proto.pem.CertificateSubject;
import io.lockstep.proto.pem.CertificateSubject.Use;
import io.lockstep.proto.pem.CertificateWithKey;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A new CA, and its certificates for the nodes and for a client, as {@code kv certs} makes them. Immutable. */
public final class GeneratedCertificates {
    private static final Duration VALIDITY = Duration.ofDays(365);

    private final Path folder;
    private final CertificateAuthority authority;
    private final CertificateWithKey client;

    GeneratedCertificates(Path folder) throws IOException, GeneralSecurityException {
        this.folder = folder;
        authority = CertificateAuthority.create("Lockstep test CA", VALIDITY);
        authority.own().write(caFile(), folder.resolve("ca-key.pem"));
        authority
                .sign(new CertificateSubject("node", List.of("127.0.0.1", "localhost"), Use.SERVER), VALIDITY)
                .write(nodeCertificateFile(), nodeKeyFile());
        client = authority.sign(new CertificateSubject("root", List.of(), Use.CLIENT), VALIDITY);
        client.write(clientCertificateFile(), clientKeyFile());
    }

    public Path caFile() {
        return folder.resolve("ca.pem");
    }

    public Path clientCertificateFile() {
        return folder.resolve("client.pem");
    }

    public Path clientKeyFile() {
        return folder.resolve("client-key.pem");
    }

    Path nodeCertificateFile() {
        return folder.resolve("node.pem");
    }

    Path nodeKeyFile() {
        return folder.resolve("node-key.pem");
    }

    public SSLContext sslContext() throws IOException, GeneralSecurityException {
        char[] password = "unused".toCharArray();
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("ca", authority.own().certificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        store.setKeyEntry("client", client.key(), password, new Certificate[] {client.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }
}
