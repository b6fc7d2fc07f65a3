package io.lockstep.node.base.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * An {@link SslContext} that delegates each new connection to the port's newest context. gRPC and netty never replace
 * their context, so this is how they get renewed certificates.
 */
final class ReloadingSslContext extends SslContext {
    private final PortTlsContexts port;
    private final boolean client;
    private final Supplier<SslProvider> provider;

    ReloadingSslContext(PortTlsContexts port, boolean client, Supplier<SslProvider> provider) {
        this.port = port;
        this.client = client;
        this.provider = provider;
    }

    SslProvider provider() {
        return provider.get();
    }

    @Override
    public boolean isClient() {
        return client;
    }

    @Override
    public List<String> cipherSuites() {
        return port.withNewest(this, SslContext::cipherSuites);
    }

    @Override
    @SuppressWarnings("deprecation") // netty still requires this method
    public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return port.withNewest(this, SslContext::applicationProtocolNegotiator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return port.withNewest(this, context -> context.newEngine(allocator));
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
        return port.withNewest(this, context -> context.newEngine(allocator, peerHost, peerPort));
    }

    @Override
    public SSLSessionContext sessionContext() {
        return port.withNewest(this, SslContext::sessionContext);
    }
}
