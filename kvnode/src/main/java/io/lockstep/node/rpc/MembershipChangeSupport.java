package io.lockstep.node.rpc;

import io.lockstep.node.base.admission.MemberHeaps;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** This node's view of the other members, and of membership changes. Any thread may call, and no method blocks. */
public interface MembershipChangeSupport {
    /** Whether this node can reach the member over Raft's connections now. */
    boolean reaches(long memberId);

    /**
     * Fails with LEARNER_NOT_READY if the leader reports that the learner lags. Succeeds if there is no such learner.
     */
    CompletableFuture<Void> requireReady(long learnerId, long deadlineNanos);

    /**
     * Completes once Raft's configuration reflects the change of this member. If that takes too long, it still succeeds
     * shortly before the deadline, because the change is already committed.
     */
    CompletableFuture<Void> settled(long memberId, long deadlineNanos);

    /** Returns the relay while the member list lacks this node's address, and otherwise nothing. */
    default Optional<MemberListRelay> relayIfUnlisted() {
        return Optional.empty();
    }

    /** Returns an id that no member has ever had. */
    long newMemberId();

    /** Whether this node has a certificate for the peer port. */
    boolean hasPeerCertificate();

    /** The highest number of learners that the cluster may have. */
    int maxLearners();

    /** The sizes of the members, which limit what all of them must hold. */
    MemberHeaps heaps();
}
