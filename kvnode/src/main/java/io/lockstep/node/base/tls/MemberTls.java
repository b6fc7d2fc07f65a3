package io.lockstep.node.base.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The TLS settings of the peer port, on which members connect to each other.
 *
 * @param files if they name no CAs, the members' certificates are self-signed: connections are encrypted, but members
 *     are not authenticated
 * @param outgoing the certificate that this member presents when it connects, if it differs from the port's
 */
public record MemberTls(PemFiles files, Optional<PemFiles> outgoing, TlsRules rules) {
    /** Returns all files of these settings. */
    List<Path> paths() {
        return Stream.of(
                        files.all().stream(),
                        outgoing.stream().flatMap(shown -> shown.all().stream()),
                        rules.revocations().stream())
                .flatMap(paths -> paths)
                .distinct()
                .toList();
    }
}
