package io.lockstep.jepsen.client;

import io.lockstep.client.Session;

/** The highest revision that a session has seen, on any member. One thread owns it. */
public final class SessionToken {
    private long clusterId;
    private long revision;

    /** Creates the token of a session that has seen nothing yet. */
    public SessionToken() {}

    void note(long answeredClusterId, long answeredRevision) {
        clusterId = answeredClusterId;
        revision = Math.max(revision, answeredRevision);
    }

    Session.Token toKvClient() {
        return new Session.Token(clusterId, revision);
    }

    /**
     * Returns the token as gRPC metadata, {@code <hex cluster id>:<revision>}, or an empty string if nothing was seen.
     */
    String toHeader() {
        return revision == 0 ? "" : Long.toHexString(clusterId) + ":" + revision;
    }
}
