package io.lockstep.node.base.tls;

import io.lockstep.proto.pem.Certificates;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;

/** One reading of a port's files, with the contexts that are built from it on demand. It is not thread-safe. */
final class LoadedPortTls {
    /** BoringSSL keeps sessions outside the heap, at a few KiB each. Most clients resume by a ticket, which needs no entry. */
    private static final int MAX_NATIVE_SESSIONS = 256;

    private final Setup setup;
    private final KeyMaterial own;
    private final KeyMaterial shown;
    private final Set<BigInteger> revoked;
    private final Optional<PortTrustManager> trust;
    private final Map<Kind, SslContext> contexts = new HashMap<>();

    /** When the first of the certificates that the contexts have accepted expires. Handshakes lower it on any thread. */
    private final AtomicLong firstExpiryMillis = new AtomicLong(Long.MAX_VALUE);

    /**
     * @param onlyServers whether the certificate of a connecting peer must also be valid for a server
     * @param onTrusted gets the other side's certificate once it has passed all checks
     */
    record Setup(
            MemberTls tls, boolean onlyServers, ApplicationProtocolConfig alpn, Consumer<X509Certificate> onTrusted) {}

    private record Kind(SslProvider provider, boolean isClient) {}

    /** @throws IOException with a one-line message that says what is wrong with the files */
    LoadedPortTls(Setup setup) throws IOException {
        MemberTls tls = setup.tls();
        this.setup = setup;
        this.own = KeyMaterial.load(tls.files());
        tls.rules().protocols().requireSuiteFor(own.key(), tls.files().key());
        this.shown =
                tls.outgoing().isPresent() ? KeyMaterial.load(tls.outgoing().get()) : own;
        this.revoked =
                own.authorities().isPresent() && tls.rules().revocations().isPresent()
                        ? Certificates.revoked(tls.rules().revocations().get())
                        : Set.of();
        Check check = new Check(setup, revoked, firstExpiryMillis);
        this.trust = own.authorities().map(trusted -> new PortTrustManager(trusted, setup.onlyServers(), check));
    }

    /** Returns the port's own certificates and its CAs with unusual keys, since the other sides usually share a CA's kind of key. */
    List<X509Certificate> certificates() {
        return Stream.concat(
                        Stream.of(own.chain().get(0), shown.chain().get(0)),
                        authorities().stream().filter(ca -> !NativeTls.supportsKeyOf(ca)))
                .toList();
    }

    List<X509Certificate> authorities() {
        return own.authorities().orElse(List.of());
    }

    /** Returns what judges the other side's certificates, unless the port has no CAs. Any thread may call this, and the result. */
    Optional<X509TrustManager> incomingTrust() {
        return trust.map(X509TrustManager.class::cast);
    }

    /** Checks only the revocation list. Any thread may call this. */
    void requireNotRevoked(X509Certificate[] chain) throws CertificateException {
        TlsRules.requireNotRevoked(List.of(chain), revoked);
    }

    SslContext context(SslProvider provider, boolean isClient) throws IOException {
        // Neither provider checks a resumed session's certificate. New contexts demand a full handshake of everybody.
        if (System.currentTimeMillis() > firstExpiryMillis.get()) {
            firstExpiryMillis.set(Long.MAX_VALUE);
            release();
        }
        Kind kind = new Kind(provider, isClient);
        SslContext context = contexts.get(kind);
        if (context == null) {
            TlsProtocols protocols = setup.tls().rules().protocols();
            SslContextBuilder builder = (isClient ? forClient(provider) : forServer(provider))
                    .sslProvider(provider)
                    .protocols(protocols.versions())
                    .ciphers(protocols.cipherSuites(), SupportedCipherSuiteFilter.INSTANCE)
                    .applicationProtocolConfig(setup.alpn());
            if (provider != SslProvider.JDK) {
                builder.sessionCacheSize(MAX_NATIVE_SESSIONS);
            }
            context = KeyMaterial.build(builder, setup.tls().paths());
            contexts.put(kind, context);
        }
        return context;
    }

    /** Frees the native memory of each context once its last connection has closed. */
    void release() {
        contexts.values().forEach(ReferenceCountUtil::release);
        contexts.clear();
    }

    private SslContextBuilder forServer(SslProvider provider) throws IOException {
        SslContextBuilder builder = own.builder(provider, false);
        return trust.isEmpty()
                ? builder
                : builder.clientAuth(ClientAuth.REQUIRE).trustManager(trust.get());
    }

    private SslContextBuilder forClient(SslProvider provider) throws IOException {
        SslContextBuilder builder = shown.builder(provider, true);
        return trust.isEmpty()
                ? builder.trustManager(InsecureTrustManagerFactory.INSTANCE)
                : builder.trustManager(trust.get());
    }

    /** Native code holds the check, so it must not refer to the contexts: the collector could then never free them. */
    private record Check(Setup setup, Set<BigInteger> revoked, AtomicLong firstExpiryMillis)
            implements PortTrustManager.Check {
        @Override
        public void accept(List<X509Certificate> presented, List<X509Certificate> path) throws CertificateException {
            setup.tls().rules().check(presented.toArray(X509Certificate[]::new), revoked);
            for (X509Certificate certificate : path) {
                firstExpiryMillis.accumulateAndGet(certificate.getNotAfter().getTime(), Math::min);
            }
            setup.onTrusted().accept(path.get(0));
        }
    }
}
