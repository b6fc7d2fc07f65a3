package io.lockstep.client.internal.call;

import io.grpc.netty.GrpcSslContexts;
import io.lockstep.client.ClientTls;
import io.lockstep.proto.pem.KeyAndCertificateChain;
import io.lockstep.proto.pem.VerifyingTrustManager;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * Gives each new connection the certificates that are in the client's files at that time. gRPC reconnects by itself, and
 * never replaces a channel's context. A client connects rarely, so it can afford to compare the files' contents each time.
 *
 * <p>The files are unusable for a moment while they are replaced one by one. The previous certificates then stay in use.
 * All event loops of the client call this class, hence the lock.
 */
final class RenewingSslContext extends SslContext {
    private final ClientTls tls;
    private final List<Path> files;
    private List<Integer> hashes;
    private SslContext context;

    /** @throws IllegalArgumentException if the files can't be used */
    RenewingSslContext(ClientTls tls) {
        this.tls = tls;
        this.files = Stream.of(tls.ca(), tls.certificate(), tls.key())
                .flatMap(Optional::stream)
                .toList();
        this.hashes = hashes(files);
        this.context = load(tls, files);
    }

    private synchronized SslContext current() {
        return context;
    }

    private synchronized SslContext renewed() {
        List<Integer> found = hashes(files);
        if (!found.equals(hashes)) {
            hashes = found;
            try {
                context = load(tls, files);
            } catch (IllegalArgumentException unusable) {
                System.getLogger("io.lockstep.client")
                        .log(Level.WARNING, "the client keeps its previous certificates: " + unusable.getMessage());
            }
        }
        return context;
    }

    /** Returns none if a file is a pipe, such as a shell's {@code <(...)}, which can be read only once. */
    private static List<Integer> hashes(List<Path> files) {
        return files.stream().allMatch(Files::isRegularFile)
                ? files.stream().map(RenewingSslContext::hash).toList()
                : List.of();
    }

    private static int hash(Path file) {
        try {
            return Arrays.hashCode(Files.readAllBytes(file));
        } catch (IOException unreadable) {
            return 0;
        }
    }

    private static SslContext load(ClientTls tls, List<Path> files) {
        for (Path file : files) {
            if (!Files.isReadable(file)) {
                throw new IllegalArgumentException("cannot read " + file + ": give a PEM file that exists");
            }
        }
        try {
            SslContextBuilder builder = GrpcSslContexts.forClient().trustManager(VerifyingTrustManager.of(tls.ca()));
            if (tls.certificate().isPresent() && tls.key().isPresent()) {
                KeyAndCertificateChain own = KeyAndCertificateChain.read(
                        tls.certificate().get(), tls.key().get());
                builder.keyManager(own.keyManagers());
            }
            return builder.build();
        } catch (IOException bad) {
            throw new IllegalArgumentException("cannot use the TLS files: " + bad.getMessage(), bad);
        }
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        return renewed().newEngine(allocator, host, port);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return renewed().newEngine(allocator);
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public SSLSessionContext sessionContext() {
        return current().sessionContext();
    }

    @Override
    public List<String> cipherSuites() {
        return current().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // netty still requires this method
    public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return current().applicationProtocolNegotiator();
    }
}
