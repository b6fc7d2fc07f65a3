package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.KeyAndCertificateChain;
import io.lockstep.proto.pem.VerifyingTrustManager;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Sets up TLS for the connections from this node to a server outside its cluster. The first one uses the JDK, which supports
 * every kind of key. Once that has shown the server's key, later ones can use BoringSSL.
 */
public final class OutgoingTls {
    private OutgoingTls() {}

    /** Whether BoringSSL can serve a connection like this one, which the JDK has made. */
    public static boolean fitsNativeTls(SSLSession session) {
        try {
            return NativeTls.isUsable()
                    && Stream.of(session.getPeerCertificates(), session.getLocalCertificates())
                            .filter(Objects::nonNull)
                            .allMatch(chain -> NativeTls.supports((X509Certificate) chain[0]));
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }

    /**
     * Builds a context from the files as they are now. After they have changed, the caller needs a new context.
     *
     * @param authorities the CAs that signed the server's certificate; if empty, the JDK's CAs are used
     * @param certificate the certificate to present to the server; give both it and its key, or neither
     * @throws IOException with a one-line message that says what is wrong with the files
     */
    public static SslContext context(
            Optional<Path> authorities, Optional<Path> certificate, Optional<Path> key, boolean isNative)
            throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(isNative ? SslProvider.OPENSSL : SslProvider.JDK)
                .protocols("TLSv1.3", "TLSv1.2")
                .ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2));
        if (certificate.isPresent() && key.isPresent()) {
            KeyAndCertificateChain own = KeyAndCertificateChain.read(certificate.get(), key.get());
            builder.keyManager(own.keyManagers());
        }
        builder.trustManager(VerifyingTrustManager.of(authorities));
        return KeyMaterial.build(
                builder,
                Stream.of(certificate, key, authorities)
                        .flatMap(Optional::stream)
                        .toList());
    }
}
