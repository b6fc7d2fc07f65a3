package io.lockstep.node.rpc.kv;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.ReadPath;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.caller.ConsistencyHeaders;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import java.util.OptionalLong;

/**
 * The consistency that a read requires, combined from its request and its call's metadata.
 *
 * @param local whether the read must not contact other members ({@code serializable})
 * @param maxStalenessMillis how stale the state may be; empty if there is no bound
 * @param minRevision the lowest revision that the state must have; 0 if there is none
 */
record ReadConsistency(boolean local, OptionalLong maxStalenessMillis, long minRevision) {
    static final ReadConsistency LINEARIZABLE = new ReadConsistency(false, OptionalLong.empty(), 0);
    static final ReadConsistency STALE = new ReadConsistency(true, OptionalLong.empty(), 0);

    static ReadConsistency of(RangeRequest request, ConsistencyHeaders fromMetadata) {
        return of(
                request.getSerializable(),
                request.hasMaxStalenessMillis(),
                request.getMaxStalenessMillis(),
                request.getMinRevision(),
                fromMetadata);
    }

    static ReadConsistency of(RevisionAtRequest request, ConsistencyHeaders fromMetadata) {
        return of(
                request.getSerializable(),
                request.hasMaxStalenessMillis(),
                request.getMaxStalenessMillis(),
                request.getMinRevision(),
                fromMetadata);
    }

    static ReadConsistency atLeast(long revision) {
        return new ReadConsistency(false, OptionalLong.empty(), revision);
    }

    /** Returns the consistency of a read-only transaction. */
    static ReadConsistency of(TxnRequest request, ConsistencyHeaders fromMetadata) {
        return of(
                SerializableTxnCheck.allowsStaleRead(request),
                request.hasMaxStalenessMillis(),
                request.getMaxStalenessMillis(),
                request.getMinRevision(),
                fromMetadata);
    }

    private static ReadConsistency of(
            boolean local,
            boolean bounded,
            long maxStalenessMillis,
            long minRevision,
            ConsistencyHeaders fromMetadata) {
        if (!local && !bounded && minRevision == 0 && !fromMetadata.given()) {
            return LINEARIZABLE;
        }
        // The field is unsigned, so a negative value is a bound too large to ever be exceeded.
        OptionalLong bound = bounded
                ? OptionalLong.of(maxStalenessMillis < 0 ? Long.MAX_VALUE : maxStalenessMillis)
                : fromMetadata.maxStalenessMillis();
        return new ReadConsistency(local, bound, minRevision > 0 ? minRevision : fromMetadata.minRevision());
    }

    boolean isLinearizable() {
        return !local && maxStalenessMillis.isEmpty() && minRevision == 0;
    }

    /**
     * Rejects a minimum revision that was lost in a promotion. The promoted site has skipped past all revisions of its
     * former source, but lacks the last changes. A session that saw one of them must not silently go back in time.
     * The last skipped revision is the site's own, since it starts there.
     */
    void requireKnownTo(SiteRecord site) {
        if (minRevision > site.getSharedRevision() && minRevision < site.getFirstRevision() - 1) {
            throw new KvException.Rejected(
                    KvError.OTHER_CLUSTER,
                    "it has seen revision " + minRevision + " of a site that was lost, of which revision "
                            + site.getSharedRevision() + " was the last to arrive here");
        }
        // A restored or forced cluster has skipped revisions too.
        Timeline newest = site.getTimelinesCount() == 0
                ? Timeline.getDefaultInstance()
                : site.getTimelines(site.getTimelinesCount() - 1);
        if (minRevision > newest.getParentRevision() && minRevision < newest.getFirstRevision() - 1) {
            throw new KvException.Rejected(
                    KvError.OTHER_CLUSTER,
                    "it has seen revision " + minRevision + ", but this cluster was recovered from revision "
                            + newest.getParentRevision());
        }
    }

    ReadPath path() {
        if (maxStalenessMillis.isPresent()) {
            return ReadPath.READ_PATH_BOUNDED;
        }
        if (minRevision > 0) {
            return ReadPath.READ_PATH_MIN_REVISION;
        }
        return local ? ReadPath.READ_PATH_STALE : ReadPath.READ_PATH_LINEARIZABLE;
    }

    /** Whether a state of this age satisfies the staleness bound. */
    boolean allows(long ageMillis) {
        return maxStalenessMillis.isEmpty()
                || (ageMillis != StalenessProvider.UNPROVEN && ageMillis <= maxStalenessMillis.getAsLong());
    }
}
