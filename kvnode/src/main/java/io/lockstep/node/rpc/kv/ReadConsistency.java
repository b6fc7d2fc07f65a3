package io.lockstep.node.rpc.kv;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.rpc.ConsistencyHeaders;
import io.lockstep.node.serve.read.StalenessProvider;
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

    /** Whether a state of this age satisfies the staleness bound. */
    boolean allows(long ageMillis) {
        return maxStalenessMillis.isEmpty()
                || (ageMillis != StalenessProvider.UNPROVEN && ageMillis <= maxStalenessMillis.getAsLong());
    }
}
