package io.lockstep.node.rpc.port;

import io.lockstep.node.base.tls.PemFiles;
import io.lockstep.node.base.tls.TlsRules;
import java.nio.file.Path;
import java.util.Optional;

/**
 * PEM files for the client port. They are read again when they change.
 *
 * @param trustedCa the CA that must have signed the clients' certificates; if empty, clients need none
 */
public record ClientTls(Path certificate, Path key, Optional<Path> trustedCa, TlsRules rules) {
    public ClientTls(Path certificate, Path key, Optional<Path> trustedCa) {
        this(certificate, key, trustedCa, TlsRules.NONE);
    }

    public PemFiles files() {
        return new PemFiles(certificate, key, trustedCa);
    }
}
