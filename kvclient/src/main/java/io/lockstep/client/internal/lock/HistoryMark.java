package io.lockstep.client.internal.lock;

import io.lockstep.api.ResponseHeader;

/**
 * The cluster and the revision of a lease's latest answer.
 *
 * <p>A restore or a promotion can bring back a key that this client has deleted, together with its lease. Nobody would hold that lock or
 * item, but the client would keep it alive. So the managed lease ends when the history breaks. If in doubt it ends, which costs no
 * more than any lost lease.
 */
record HistoryMark(long clusterId, long revision) {
    /** A promotion skips at least this many revisions. Few clusters write as many between two renewals. */
    private static final long SKIPPED = 1_000_000;

    static HistoryMark of(ResponseHeader header) {
        return new HistoryMark(header.getClusterId(), header.getRevision());
    }

    /** @param knowsSites whether the client has met several sites. Only a planned switch between them keeps the history */
    boolean continuesIn(HistoryMark later, boolean knowsSites) {
        long advance = later.revision - revision;
        return later.clusterId == clusterId || (knowsSites && advance >= 0 && advance < SKIPPED);
    }
}
