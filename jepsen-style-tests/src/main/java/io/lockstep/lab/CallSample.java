package io.lockstep.lab;

import io.lockstep.api.ReadPath;

/**
 * One call and its outcome. Both times come from the lab's clock: before the request was passed to gRPC, and after the
 * response arrived.
 *
 * @param node the member that was called, from 1
 * @param sequence the call's number for this setting and member, which is part of a write's key
 * @param askedRevision the minimum revision of a session read, otherwise 0
 * @param revision the revision of the response, or 0 if it is unknown
 * @param provenMillis the staleness bound of the response, or {@link #UNPROVEN}
 * @param missing the number of members that an {@code all} write reported as not having the write
 */
record CallSample(
        ConsistencyOrAckLevel level,
        int node,
        int sequence,
        long askedRevision,
        long sentNanos,
        long endedNanos,
        Result result,
        long revision,
        long provenMillis,
        ReadPath served,
        int missing) {
    static final long UNPROVEN = -1;

    /** The outcome as the client saw it. */
    enum Result {
        ANSWERED,
        /** The call failed with an error, or found no connection. */
        REFUSED,
        /** No response arrived before the deadline. */
        TIMED_OUT
    }

    /** Whether a response arrived. A late response is checked like any other, but does not count as available. */
    boolean answered() {
        return result == Result.ANSWERED;
    }

    /** Whether a response arrived before the deadline. */
    boolean inTime() {
        return answered() && endedNanos - sentNanos <= OpenLoopLoadGenerator.DEADLINE.toNanos();
    }

    double latencyMillis() {
        return (endedNanos - sentNanos) / 1e6;
    }

    /** The key of a write. */
    String key() {
        return key(level, node, sequence);
    }

    static String prefix(ConsistencyOrAckLevel level) {
        return "lab/" + level.id() + "/";
    }

    static String key(ConsistencyOrAckLevel level, int node, int sequence) {
        return prefix(level) + node + "/" + sequence;
    }
}
