package io.lockstep.node.raft;

import io.lockstep.node.tls.PemFiles;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The files for mutual TLS on the peer port. This member presents its certificate, and requires one from each peer that
 * is signed by a trusted authority. The files are reloaded when they change.
 *
 * @param certificate this member's PEM certificate chain, with a subject alternative name for its advertised host
 * @param key the unencrypted PEM private key
 * @param authorities the PEM certificates of the trusted authorities
 * @param optional whether peers without TLS are accepted and connected to as well, while the members change over
 */
public record PeerTls(Path certificate, Path key, Path authorities, boolean optional) {
    public PeerTls(Path certificate, Path key, Path authorities) {
        this(certificate, key, authorities, false);
    }

    public PeerTls withOptional(boolean isOptional) {
        return new PeerTls(certificate, key, authorities, isOptional);
    }

    public PemFiles files() {
        return new PemFiles(certificate, key, Optional.of(authorities));
    }
}
