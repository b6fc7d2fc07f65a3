package io.lockstep.isolated;

import java.nio.file.Path;
import javax.net.ssl.SSLContext;

/**
 * What a client needs to connect to an {@link IsolatedCluster} with TLS. The nodes' certificate is valid for {@code
 * 127.0.0.1} and {@code localhost}. All clusters of a JVM have the same files, which last until it exits.
 * Thread-safe.
 */
public final class ClusterTls {
    private final ServerObject certificates;

    ClusterTls(ServerObject server) {
        certificates = new ServerObject(server.get("certificates"));
    }

    /** Returns the PEM file of the CA that has signed the nodes' and the client's certificates. */
    public Path caFile() {
        return certificates.get("caFile");
    }

    /** Returns the PEM file of a client certificate with the common name {@code root}. */
    public Path clientCertificateFile() {
        return certificates.get("clientCertificateFile");
    }

    /** Returns the PEM file of that certificate's private key: EC, in the format PKCS#8, and not encrypted. */
    public Path clientKeyFile() {
        return certificates.get("clientKeyFile");
    }

    /** Returns a new context that trusts only the CA, and presents the client certificate if a node asks for it. */
    public SSLContext sslContext() {
        return certificates.get("sslContext");
    }
}
