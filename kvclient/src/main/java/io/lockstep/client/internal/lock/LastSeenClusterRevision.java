package io.lockstep.client.internal.lock;

import io.lockstep.api.ResponseHeader;

/**
 * The cluster id and the revision in the server's latest response about a lease. Comparing two of them reveals a break
 * in the cluster's history.
 *
 * <p>A restore, a promotion or a forced cluster can bring back a key that this client has deleted, together with its
 * lease. No thread would hold that lock or item, but the client would keep it alive. So the managed lease ends when the
 * history breaks. The lease also ends if a break is merely possible, which costs no more than any other lost lease.
 */
record LastSeenClusterRevision(long clusterId, long revision) {
    /**
     * A promotion skips at least this many revisions. Few clusters write that many between two lease renewals, so such
     * a jump suggests a promotion.
     */
    private static final long SKIPPED = 1_000_000;

    /** A forced cluster keeps its id, and skips at least this many revisions. */
    private static final long SKIPPED_BY_FORCE = 10_000_000;

    static LastSeenClusterRevision of(ResponseHeader header) {
        return new LastSeenClusterRevision(header.getClusterId(), header.getRevision());
    }

    /**
     * Whether the later response belongs to the same history as this one.
     *
     * @param knowsSites whether the client has seen several sites. Only a planned switch between them keeps the history
     */
    boolean continuesIn(LastSeenClusterRevision later, boolean knowsSites) {
        long advance = later.revision - revision;
        return later.clusterId == clusterId
                ? advance < SKIPPED_BY_FORCE
                : knowsSites && advance >= 0 && advance < SKIPPED;
    }
}
