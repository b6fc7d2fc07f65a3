package io.lockstep.node.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The PEM files for TLS on one port. They must be readable when the record is created.
 *
 * @param trustedCa the CAs, one of which must have signed the other side's certificate; if empty, the other side is not
 *     asked for a certificate
 */
public record TlsFiles(Path certificate, Path key, Optional<Path> trustedCa) {
    public TlsFiles {
        requireReadable(certificate);
        requireReadable(key);
        trustedCa.ifPresent(TlsFiles::requireReadable);
    }

    private static void requireReadable(Path file) {
        if (!Files.isReadable(file)) {
            throw new ConfigException("TLS file \"" + file + "\" does not exist or can't be read");
        }
    }
}
