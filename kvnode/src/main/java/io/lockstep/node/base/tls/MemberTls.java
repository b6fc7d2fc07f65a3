package io.lockstep.node.base.tls;

import java.util.Optional;

/**
 * The TLS settings of the peer port, on which members connect to each other.
 *
 * @param files if they name no CAs, the members' certificates are self-signed: connections are encrypted, but members
 *     are not authenticated
 * @param outgoing the certificate that this member presents when it connects, if it differs from the port's
 */
public record MemberTls(PemFiles files, Optional<PemFiles> outgoing, TlsRules rules) {}
