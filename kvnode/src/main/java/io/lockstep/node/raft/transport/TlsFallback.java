package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerRoute;
import io.lockstep.node.raft.RaftConfig;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether each connection to one peer uses TLS. A member that has certificates uses them. Only while the members
 * switch to TLS one by one does a connection that fails alternate between TLS and plain text. Only the transport's timer
 * thread uses this class.
 */
final class TlsFallback {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFallback.class);

    private final PeerMember peer;
    private final boolean hasCertificates;
    private final boolean isAlwaysOptional;
    private final Set<PeerConnection> plain = new HashSet<>();
    private boolean awaitsTls;

    TlsFallback(PeerMember peer, RaftConfig config) {
        this.peer = peer;
        this.hasCertificates = config.port().tls().isPresent();
        this.isAlwaysOptional = PeerTransport.isTlsOptional(config);
    }

    void follow(PeerRoute route) {
        if (route.awaitsTls() && !awaitsTls && hasCertificates) {
            LOG.warn(
                    "member {} may connect without TLS until its peer URL is https://: change that with \"kv member update\"",
                    peer.idText());
        }
        awaitsTls = route.awaitsTls();
    }

    /** Whether the connection does without TLS, although this member has certificates. */
    boolean isPlain(PeerConnection connection) {
        return plain.contains(connection);
    }

    boolean allowsStreamsOn(PeerConnection connection) {
        return isOptional() || !isPlain(connection);
    }

    /** Whether the connection has failed with TLS, and will be tried without it next. */
    boolean willFallBack(PeerConnection connection) {
        return isOptional() && !isPlain(connection) && connection.hasFailed();
    }

    /**
     * Returns whether a connection uses the wrong mode, and if so, makes its next attempt use the other one. While TLS is
     * optional, that is one that failed to connect. Once TLS is required, it is an unused one without TLS.
     */
    boolean switchIfWrong(PeerConnection connection) {
        boolean isWrong = isOptional()
                ? connection.hasFailed()
                : isPlain(connection) && connection.streams().isEmpty();
        if (isWrong && !plain.remove(connection)) {
            plain.add(connection);
        }
        return isWrong;
    }

    private boolean isOptional() {
        return isAlwaysOptional || (awaitsTls && hasCertificates);
    }
}
