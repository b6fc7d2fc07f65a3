package io.lockstep.node.base.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The PEM files for TLS on one port.
 *
 * @param certificate the certificate that the port presents, followed by any intermediate certificates
 * @param key the certificate's private key, not encrypted
 * @param authorities the CAs, one of which must have signed the other side's certificate; if empty, the other side is
 *     not asked for a certificate
 */
public record PemFiles(Path certificate, Path key, Optional<Path> authorities) {
    List<Path> all() {
        return Stream.concat(Stream.of(certificate, key), authorities.stream()).toList();
    }
}
