package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.PeerMember;
import io.lockstep.proto.peer.Hello;
import io.lockstep.proto.peer.Progress;
import io.lockstep.proto.peer.Testimony;
import org.jspecify.annotations.Nullable;

/**
 * The part of the handshake that detects a disk that was rolled back to an earlier state. For each of the two members,
 * it compares the contents of the member's disk with what the other member remembers about it.
 *
 * <p>Event loops and the transport's timer thread call the verifier. The default methods remember nothing and accept
 * every peer.
 */
public interface HandshakeVerifier {
    HandshakeVerifier NONE = new HandshakeVerifier() {};

    /** Whether this member knows what its disk holds. Until then it opens no stream and accepts none. */
    default boolean isReady() {
        return true;
    }

    default Progress remembered(long memberId) {
        return Progress.getDefaultInstance();
    }

    /** Called before this member accepts a stream that a peer has opened. */
    default void onReached() {}

    default Testimony testify(Hello hello) {
        return Testimony.getDefaultInstance();
    }

    /** Returns why this member must not use a stream that the peer has accepted; null if it may. */
    default @Nullable String objection(PeerMember peer, Testimony testimony) {
        return null;
    }
}
