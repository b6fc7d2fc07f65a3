package io.lockstep.node.tls;

import java.util.Optional;

/**
 * The TLS of the peer port, where members connect to each other.
 *
 * @param files without authorities, the members have signed their own certificates: connections are encrypted, and nobody is
 *     checked
 * @param outgoing what this member shows when it connects, if that is another certificate than the port's
 */
public record MemberTls(PemFiles files, Optional<PemFiles> outgoing, TlsRules rules) {}
