package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.Certificates;
import io.lockstep.proto.pem.KeyAndCertificateChain;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;

/** A port's private key, certificate chain and trusted CAs. The key has been checked against the certificate. */
record KeyMaterial(PrivateKey key, List<X509Certificate> chain, Optional<List<X509Certificate>> authorities) {
    /** @throws IOException with a one-line message that names the file and what is wrong with it */
    static KeyMaterial load(PemFiles files) throws IOException {
        KeyAndCertificateChain own = KeyAndCertificateChain.read(files.certificate(), files.key());
        Optional<List<X509Certificate>> authorities = files.authorities().isPresent()
                ? Optional.of(Certificates.read(files.authorities().get()))
                : Optional.empty();
        return new KeyMaterial(own.key(), own.chain(), authorities);
    }

    /** netty lets BoringSSL keep the parsed key between handshakes only if it gets the key itself, instead of a manager. */
    SslContextBuilder builder(SslProvider provider, boolean isClient) throws IOException {
        if (provider == SslProvider.JDK) {
            KeyManagerFactory keys = new KeyAndCertificateChain(key, chain).keyManagers();
            return isClient ? SslContextBuilder.forClient().keyManager(keys) : SslContextBuilder.forServer(keys);
        }
        SslContextBuilder builder = isClient
                ? SslContextBuilder.forClient().keyManager(key, chain)
                : SslContextBuilder.forServer(key, chain);
        return builder.keyStoreType(KeyAndCertificateChain.KEY_STORE_TYPE);
    }

    /**
     * Builds a context from the given files.
     *
     * @throws IOException with a one-line message that names the files and the root cause, which netty's own message
     *     does not
     */
    static SslContext build(SslContextBuilder builder, List<Path> files) throws IOException {
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IOException("TLS can't be set up with " + files + ": " + firstCause(e), e);
        }
    }

    private static String firstCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null ? Objects.requireNonNullElse(failure.getMessage(), failure.toString()) : firstCause(cause);
    }
}
