package io.lockstep.bench.compare;

import io.lockstep.bench.http2.Sockets;
import io.lockstep.client.ClientTls;
import io.lockstep.node.base.tls.OutgoingTls;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.pem.CertificateAuthority;
import io.lockstep.proto.pem.CertificateSubject;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The certificates of a comparison: one CA, which has signed one for the members and one for the clients. Closing removes them. */
public final class MutualTls implements AutoCloseable {
    private static final Duration VALIDITY = Duration.ofDays(30);

    private final Path folder;
    private final SslContext client;

    public MutualTls(Path parent) throws IOException {
        folder = Files.createTempDirectory(Files.createDirectories(parent), "tls-");
        try {
            CertificateAuthority authority = CertificateAuthority.create("bench", VALIDITY);
            authority.own().write(file("ca.crt"), file("ca.key"));
            for (String name : List.of("member", "client")) {
                authority
                        .sign(new CertificateSubject(name, List.of("127.0.0.1"), CertificateSubject.Use.BOTH), VALIDITY)
                        .write(file(name + ".crt"), file(name + ".key"));
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("this Java can't make certificates: " + e.getMessage(), e);
        }
        ClientTls files = clientFiles();
        client = OutgoingTls.context(files.ca(), files.certificate(), files.key(), Sockets.hasNativeTls());
    }

    ClientTls clientFiles() {
        return new ClientTls(
                Optional.of(file("ca.crt")), Optional.of(file("client.crt")), Optional.of(file("client.key")));
    }

    SslContext client() {
        return client;
    }

    /** Returns a member's command line with mutual TLS on both ports. */
    List<String> secure(List<String> command) {
        Stream<String> flags = Stream.of("--", "--peer-")
                .flatMap(port -> Stream.of(
                        port + "cert-file=" + file("member.crt"),
                        port + "key-file=" + file("member.key"),
                        port + "trusted-ca-file=" + file("ca.crt"),
                        port + "client-cert-auth=true"));
        return Stream.concat(command.stream().map(word -> word.replace("http://", "https://")), flags)
                .toList();
    }

    private Path file(String name) {
        return folder.resolve(name);
    }

    @Override
    public void close() throws IOException {
        DurableFiles.delete(folder);
    }
}
