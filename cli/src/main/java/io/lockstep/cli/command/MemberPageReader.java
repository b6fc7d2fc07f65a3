package io.lockstep.cli.command;

import io.lockstep.client.ClientTls;
import io.lockstep.client.Endpoint;
import io.lockstep.proto.pem.KeyAndCertificateChain;
import io.lockstep.proto.pem.VerifyingTrustManager;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Reads pages such as {@code /metrics} from a member's client port, over HTTP/1.1. */
public final class MemberPageReader {
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int MAX_BYTES = 4 << 20;

    private final Optional<ClientTls> tls;
    /** Any reading thread may replace it. */
    private volatile @Nullable SSLSocketFactory sockets;

    public MemberPageReader(Optional<ClientTls> tls) throws IOException {
        this.tls = tls;
        this.sockets = tls.isPresent() ? sockets(tls.get()) : null;
    }

    private static SSLSocketFactory sockets(ClientTls tls) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(VerifyingTrustManager.of(tls.ca()));
        if (tls.certificate().isPresent()) {
            KeyAndCertificateChain own = KeyAndCertificateChain.read(
                    tls.certificate().get(), tls.key().orElseThrow());
            builder.keyManager(own.keyManagers());
        }
        return ((JdkSslContext) builder.build()).context().getSocketFactory();
    }

    /**
     * Returns the body of a page that answers with this status. It is empty if the port does not serve the page, as
     * behind a proxy that passes only gRPC.
     */
    public Optional<String> read(Endpoint member, String path, int status) {
        if (member.isUnixSocket()) {
            return Optional.empty();
        }
        try {
            HttpURLConnection connection = connect(member, path);
            int actual = connection.getResponseCode();
            try (InputStream in = actual < HttpURLConnection.HTTP_BAD_REQUEST
                    ? connection.getInputStream()
                    : connection.getErrorStream()) {
                return in == null || actual != status
                        ? Optional.empty()
                        : Optional.of(new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8));
            }
        } catch (SSLException refused) {
            rereadFiles();
            return Optional.empty();
        } catch (IOException | IllegalArgumentException unavailable) {
            return Optional.empty();
        }
    }

    /** The certificates may have been renewed since the console started. */
    private void rereadFiles() {
        try {
            sockets = tls.isPresent() ? sockets(tls.get()) : null;
        } catch (IOException beingReplaced) {
            // The next failure tries again.
        }
    }

    private HttpURLConnection connect(Endpoint member, String path) throws IOException {
        URI page = URI.create((member.tls() ? "https://" : "http://") + member + path);
        HttpURLConnection connection = (HttpURLConnection) page.toURL().openConnection(Proxy.NO_PROXY);
        if (sockets != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sockets);
        }
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        return connection;
    }
}
