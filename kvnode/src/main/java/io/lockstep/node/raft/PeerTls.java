package io.lockstep.node.raft;

import io.lockstep.node.base.tls.MemberTls;
import io.lockstep.node.base.tls.PemFiles;
import io.lockstep.node.base.tls.TlsRules;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The TLS settings of the peer port. The files that the settings name are reloaded when they change.
 *
 * @param optional whether incoming and outgoing connections without TLS are allowed too. This is used while the members
 *     switch to TLS
 * @param checksAddresses whether a member must connect from an address that its certificate names
 */
public record PeerTls(MemberTls member, boolean optional, boolean checksAddresses) {
    public PeerTls(MemberTls member, boolean optional) {
        this(member, optional, true);
    }

    /**
     * Mutual TLS: this member presents its certificate, and requires one from each peer.
     *
     * @param certificate this member's PEM certificate chain, with a subject alternative name for its advertised host
     * @param key the unencrypted PEM private key
     * @param authorities the PEM certificates of the trusted authorities
     */
    public PeerTls(Path certificate, Path key, Path authorities) {
        this(
                new MemberTls(
                        new PemFiles(certificate, key, Optional.of(authorities)), Optional.empty(), TlsRules.NONE),
                false);
    }

    /** Whether the members compare addresses with certificates. Without a CA, they don't ask for certificates. */
    public boolean demandsNamedAddress() {
        return checksAddresses && member.files().authorities().isPresent();
    }

    public PeerTls withOptional(boolean isOptional) {
        return new PeerTls(member, isOptional, checksAddresses);
    }

    public PeerTls withAddressCheck(boolean isChecked) {
        return new PeerTls(member, optional, isChecked);
    }
}
