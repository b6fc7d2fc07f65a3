package io.lockstep.bench;

import io.lockstep.node.base.tls.OutgoingTls;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** The files with which a load calls a server that has TLS. The options have the names of those of {@code kv}. */
final class TlsFileOptions {
    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            showDefaultValue = Visibility.NEVER,
            description =
                    "Use TLS, and trust the CAs in this PEM file. Without it, an https:// endpoint needs a CA that Java trusts.")
    Optional<Path> authorities = Optional.empty();

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            showDefaultValue = Visibility.NEVER,
            description = "Use TLS, and present this certificate.")
    Optional<Path> certificate = Optional.empty();

    @Option(
            names = "--key",
            paramLabel = "FILE",
            showDefaultValue = Visibility.NEVER,
            description = "The private key of --cert.")
    Optional<Path> key = Optional.empty();

    /**
     * Returns null if neither the options nor the endpoints ask for TLS. It uses the JDK, which supports every kind of key.
     *
     * @throws IllegalArgumentException if the files can't be used
     */
    @Nullable
    SslContext contextFor(List<String> endpoints) {
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException("--cert and --key belong together; one is missing");
        }
        if (authorities.isEmpty()
                && certificate.isEmpty()
                && endpoints.stream().noneMatch(url -> url.startsWith("https://"))) {
            return null;
        }
        try {
            return OutgoingTls.context(authorities, certificate, key, false);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
