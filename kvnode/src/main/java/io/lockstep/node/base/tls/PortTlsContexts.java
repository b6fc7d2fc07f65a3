package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.Certificates;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.X509TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS contexts of one port, reloaded when its files change. A new connection triggers a check of the files, at most
 * once a second, and so does {@link OpenTlsConnections}. If the changed files are unusable, the old certificates stay in
 * use and one warning is logged. The thread of that class and all event loops of the port call this one, hence the lock.
 *
 * <p>A reload creates new contexts instead of replacing the keys in the old ones, because a context caches sessions, and
 * has the keys of their tickets. A client that resumes a session is not asked for its certificate again, so it would stay
 * accepted after its CA was removed or its certificate revoked.
 */
public final class PortTlsContexts {
    /** Stands for all hosts of a port that does not tell them apart. */
    public static final String ANY_HOST = "";

    private static final Logger LOG = LoggerFactory.getLogger(PortTlsContexts.class);
    private static final String ANY_KEY = "UNKNOWN";
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final String port;
    private final TlsProviderChoice providers;
    private final LoadedPortTls.Setup setup;
    private final boolean isOfMembers;
    private final OpenTlsConnections connections;
    private LoadedPortTls loaded;
    private long loadedNanos;
    private List<Object> seen;
    private long checkedNanos = System.nanoTime();

    /**
     * @param port the name of the port, for the log
     * @param protocols the protocols to offer by ALPN, the preferred one first
     * @throws IOException with a one-line message that says what is wrong with the files
     */
    public PortTlsContexts(String port, PemFiles files, TlsRules rules, String... protocols) throws IOException {
        this(port, new MemberTls(files, Optional.empty(), rules), false, protocols);
    }

    /**
     * Creates the TLS of the peer port. A connecting member's certificate must also be valid for a server,
     * unless members have a separate client certificate for connecting.
     *
     * @throws IOException with a one-line message that says what is wrong with the files
     */
    public static PortTlsContexts ofMembers(MemberTls tls) throws IOException {
        return new PortTlsContexts("peer port", tls, true, ApplicationProtocolNames.HTTP_2);
    }

    private PortTlsContexts(String port, MemberTls tls, boolean isOfMembers, String... protocols) throws IOException {
        this.port = port;
        this.isOfMembers = isOfMembers;
        this.connections = new OpenTlsConnections(port, this::newestTrust);
        this.providers = new TlsProviderChoice(port, NativeTls.isUsable());
        ApplicationProtocolConfig alpn = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                protocols);
        boolean onlyServers = isOfMembers && tls.outgoing().isEmpty();
        this.setup = new LoadedPortTls.Setup(tls, onlyServers, alpn, providers::onCertificate);
        this.seen = readFileVersions();
        try {
            this.loaded = load();
            this.loadedNanos = System.nanoTime();
        } catch (IOException e) {
            throw new IOException("the certificates of the " + port + " can't be used: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the context for connections from this host. It demands a client certificate if the port has trusted CAs.
     * Pass each connection to {@link #watch} and to {@link #closeWhenUntrusted}.
     */
    public SslContext server(String host) {
        return new ReloadingSslContext(this, false, () -> providers.forHost(host, System.nanoTime()));
    }

    /** Watches the handshake of an incoming connection, whose failure may decide how the host's next one is served. */
    public void watch(SslHandler handshake, String host) {
        handshake.handshakeFuture().addListener(done -> {
            if (!done.isSuccess()) {
                providers.onFailure(host, done.cause(), System.nanoTime());
            }
        });
    }

    /**
     * Closes a client's connection once a new one with its certificate would be refused. A connection between members is
     * closed only if the certificate is revoked, so that a late renewal does not stop a running cluster.
     *
     * @param beganNanos a time before the handler was created
     */
    public void closeWhenUntrusted(Channel channel, SslHandler handshake, long beganNanos) {
        MemberTls tls = setup.tls();
        if (tls.files().authorities().isPresent()
                && (!isOfMembers || tls.rules().revocations().isPresent())) {
            handshake.handshakeFuture().addListener(done -> {
                if (done.isSuccess()) {
                    connections.add(channel, handshake, beganNanos);
                }
            });
        }
    }

    private synchronized AcceptedChain.Trust newestTrust() {
        reloadIfChanged();
        X509TrustManager trust = loaded.incomingTrust().orElseThrow();
        return isOfMembers
                ? new AcceptedChain.Trust(loadedNanos, List.of(), loaded::requireNotRevoked)
                : new AcceptedChain.Trust(
                        loadedNanos, loaded.authorities(), chain -> trust.checkClientTrusted(chain, ANY_KEY));
    }

    /**
     * Says what may be wrong with this member's certificate, after another member has refused it. TLS does not pass on the
     * cause, but members usually have the same CAs and rules.
     *
     * @param isOutgoing whether this member has opened the connection
     */
    public String explainRefusal(boolean isOutgoing) {
        MemberTls tls = setup.tls();
        Path file =
                tls.outgoing().filter(shown -> isOutgoing).orElse(tls.files()).certificate();
        try {
            X509Certificate[] chain = Certificates.read(file).toArray(X509Certificate[]::new);
            Optional<X509TrustManager> trust = currentTrustManager();
            if (trust.isPresent() && isOutgoing) {
                trust.get().checkClientTrusted(chain, ANY_KEY);
            } else if (trust.isPresent()) {
                trust.get().checkServerTrusted(chain, ANY_KEY);
            }
            return "check that it trusts the issuer " + chain[0].getIssuerX500Principal()
                    + (isOutgoing
                            ? ""
                            : ", and that this member's peer URL has one of the hosts " + CertificateHosts.of(chain[0]))
                    + ". Its own log has the cause";
        } catch (IOException | CertificateException e) {
            return HandshakeFailure.reason(e);
        }
    }

    private synchronized Optional<X509TrustManager> currentTrustManager() {
        return loaded.incomingTrust();
    }

    /**
     * Returns the context for outgoing connections. It trusts the port's CAs, or any certificate if there are none. The
     * connections from the other members show whether BoringSSL supports their keys, unless they connect with other keys.
     */
    public SslContext client() {
        return setup.tls().outgoing().isPresent()
                ? clientOfJdk()
                : new ReloadingSslContext(this, true, () -> providers.forHost(ANY_HOST, System.nanoTime()));
    }

    /** Like {@link #client}, for a server whose kind of key is unknown. */
    public SslContext clientOfJdk() {
        return new ReloadingSslContext(this, true, () -> SslProvider.JDK);
    }

    /** Reloads the files if they have changed. The context may be used only within the function, since a reload frees it. */
    synchronized <T> T withNewest(ReloadingSslContext wanted, Function<SslContext, T> use) {
        long now = System.nanoTime();
        if (now - checkedNanos >= CHECK_INTERVAL.toNanos()) {
            checkedNanos = now;
            reloadIfChanged();
        }
        try {
            return use.apply(loaded.context(wanted.provider(), wanted.isClient()));
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private void reloadIfChanged() {
        List<Object> found = readFileVersions();
        if (found.equals(seen)) {
            return;
        }
        // Record the change before loading, so that unusable files are retried only when they change again.
        seen = found;
        try {
            LoadedPortTls previous = loaded;
            loaded = load();
            loadedNanos = System.nanoTime();
            previous.release();
            LOG.info(
                    "{}: new connections get the changed certificates of {}",
                    port,
                    setup.tls().paths());
        } catch (IOException e) {
            LOG.warn("{}: keeps its current certificates: {}", port, e.getMessage());
        }
    }

    /**
     * Returns the attributes that reveal a change of the files. They include the inode, because a replaced file may
     * have the time and size of the old one.
     */
    private List<Object> readFileVersions() {
        List<Object> found = new ArrayList<>();
        for (Path file : setup.tls().paths()) {
            try {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                found.add(attributes.lastModifiedTime());
                found.add(attributes.size());
                found.add(Optional.ofNullable(attributes.fileKey()));
            } catch (IOException e) {
                found.add("missing");
            }
        }
        return found;
    }

    /** Builds the usual contexts at once, so that files which they refuse are never put to use. */
    private LoadedPortTls load() throws IOException {
        LoadedPortTls fresh = new LoadedPortTls(setup);
        fresh.certificates().forEach(providers::onCertificate);
        SslProvider usual = providers.usual();
        try {
            build(fresh, usual);
        } catch (IOException refused) {
            fresh.release();
            if (usual == SslProvider.JDK) {
                throw refused;
            }
            build(fresh, SslProvider.JDK);
            providers.keepToJdk("BoringSSL refuses the files: " + refused.getMessage());
        }
        return fresh;
    }

    private static void build(LoadedPortTls tls, SslProvider provider) throws IOException {
        tls.context(provider, false);
        tls.context(provider, true);
    }
}
