package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.Certificates;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS contexts of one port, reloaded when its files change. A new connection triggers a check of the files, at most
 * once a second. If the changed files are unusable, the old certificates stay in use and one warning is logged. All
 * event loops of the port call this class, hence the lock.
 *
 * <p>A reload creates new contexts instead of replacing the keys in the old ones, because a context caches sessions. A
 * client that resumes a session is not asked for its certificate again, so it would stay accepted after its CA was
 * removed or its certificate revoked.
 */
public final class PortTlsContexts {
    private static final Logger LOG = LoggerFactory.getLogger(PortTlsContexts.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final String port;
    private final PemFiles files;
    private final PemFiles outgoing;
    private final TlsRules rules;

    /** Whether the certificate of a connecting peer must also be valid for a server: see {@link #ofMembers}. */
    private final boolean onlyServers;

    private final ApplicationProtocolConfig alpn;
    private final SslContext server = new ReloadingSslContext(this, false);
    private final SslContext client = new ReloadingSslContext(this, true);
    private Contexts contexts;
    private List<Object> seen;
    private long checkedNanos = System.nanoTime();

    private record Contexts(SslContext server, SslContext client) {}

    /**
     * @param port the name of the port, for the log
     * @param protocols the protocols to offer by ALPN, the preferred one first
     * @throws IOException with a one-line message that says what is wrong with the files
     */
    public PortTlsContexts(String port, PemFiles files, TlsRules rules, String... protocols) throws IOException {
        this(port, new MemberTls(files, Optional.empty(), rules), false, protocols);
    }

    /**
     * Creates the TLS of the peer port. A connecting member's certificate must also be valid for a server ({@link
     * PortTrustManager#requireServer}), unless members have a separate client certificate for connecting.
     *
     * @throws IOException with a one-line message that says what is wrong with the files
     */
    public static PortTlsContexts ofMembers(MemberTls tls) throws IOException {
        return new PortTlsContexts("peer port", tls, tls.outgoing().isEmpty(), ApplicationProtocolNames.HTTP_2);
    }

    private PortTlsContexts(String port, MemberTls tls, boolean onlyServers, String... protocols) throws IOException {
        this.port = port;
        this.files = tls.files();
        this.outgoing = tls.outgoing().orElse(files);
        this.rules = tls.rules();
        this.onlyServers = onlyServers;
        this.alpn = new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                protocols);
        this.seen = look();
        try {
            this.contexts = load();
        } catch (IOException e) {
            throw new IOException("the certificates of the " + port + " can't be used: " + e.getMessage(), e);
        }
    }

    /** Returns the context for incoming connections. It demands a client certificate if the port has trusted CAs. */
    public SslContext server() {
        return server;
    }

    /** Returns the context for outgoing connections. It trusts the port's CAs, or any certificate if there are none. */
    public SslContext client() {
        return client;
    }

    /** Returns the context for a new connection, after reloading the files if they have changed. */
    synchronized SslContext newest(boolean ofClient) {
        long now = System.nanoTime();
        if (now - checkedNanos >= CHECK_INTERVAL.toNanos()) {
            checkedNanos = now;
            reloadIfChanged();
        }
        return ofClient ? contexts.client() : contexts.server();
    }

    private void reloadIfChanged() {
        List<Object> found = look();
        if (found.equals(seen)) {
            return;
        }
        // Record the change before loading, so that unusable files are retried only when they change again.
        seen = found;
        try {
            contexts = load();
            LOG.info("{}: new connections get the changed certificates of {}", port, paths());
        } catch (IOException e) {
            LOG.warn("{}: keeps its current certificates: {}", port, e.getMessage());
        }
    }

    /**
     * Returns the attributes that reveal a change of the files. They include the inode, because a replaced file may
     * have the time and size of the old one.
     */
    private List<Object> look() {
        List<Object> found = new ArrayList<>();
        for (Path file : paths()) {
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

    private List<Path> paths() {
        return Stream.of(files.all().stream(), outgoing.all().stream(), rules.revocations().stream())
                .flatMap(paths -> paths)
                .distinct()
                .toList();
    }

    private Contexts load() throws IOException {
        KeyMaterial own = KeyMaterial.load(files);
        rules.protocols().requireSuiteFor(own.key(), files.key());
        KeyMaterial shown = outgoing.equals(files) ? own : KeyMaterial.load(outgoing);
        SslContextBuilder forServer = common(SslContextBuilder.forServer(own.key(), own.chain()));
        SslContextBuilder forClient = common(SslContextBuilder.forClient().keyManager(shown.key(), shown.chain()));
        if (own.authorities().isPresent()) {
            trust(own.authorities().get(), forServer, forClient);
        } else {
            forClient.trustManager(InsecureTrustManagerFactory.INSTANCE);
        }
        return new Contexts(KeyMaterial.build(forServer, paths()), KeyMaterial.build(forClient, paths()));
    }

    private void trust(List<X509Certificate> authorities, SslContextBuilder forServer, SslContextBuilder forClient)
            throws IOException {
        Set<BigInteger> revoked = rules.revocations().isPresent()
                ? Certificates.revoked(rules.revocations().get())
                : Set.of();
        forClient.trustManager(new PortTrustManager(authorities, chain -> rules.check(chain, revoked)));
        forServer.clientAuth(ClientAuth.REQUIRE).trustManager(new PortTrustManager(authorities, chain -> {
            rules.check(chain, revoked);
            if (onlyServers) {
                PortTrustManager.requireServer(chain);
            }
        }));
    }

    private SslContextBuilder common(SslContextBuilder builder) {
        return builder.sslProvider(SslProvider.JDK)
                .protocols(rules.protocols().versions())
                .ciphers(rules.protocols().cipherSuites(), SupportedCipherSuiteFilter.INSTANCE)
                .applicationProtocolConfig(alpn);
    }
}
