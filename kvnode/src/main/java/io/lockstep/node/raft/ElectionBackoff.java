package io.lockstep.node.raft;

/**
 * Decides how long a member waits for the outcome of an election.
 *
 * <p>An election takes as long as the candidate and the voters need to sync their votes. If that exceeds a fixed
 * timeout, each new term discards the work of the one before, and nobody ever wins. So the timeout doubles with each
 * term that ends without a leader. A member also expects the others' disks to be as slow as its own.
 *
 * <p>This class has no clock or I/O.
 */
final class ElectionBackoff {
    /** Enough for two syncs of three seconds. A longer wait would delay the recovery after a fault has ended. */
    private static final long CAP_MILLIS = 8_000;

    private static final int MAX_DOUBLINGS = 8;

    private ElectionBackoff() {}

    /**
     * @param failedTerms how many terms in a row have ended without a leader
     * @param voteWriteMillis how long this member has just needed to store its term and vote
     */
    static int timeoutMillis(long electionTimeoutMillis, int failedTerms, long voteWriteMillis) {
        long grown = (electionTimeoutMillis << Math.min(failedTerms, MAX_DOUBLINGS)) + voteWriteMillis;
        return (int) Math.min(grown, Math.max(CAP_MILLIS, 2 * electionTimeoutMillis));
    }
}
