package io.lockstep.proto.range;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;

/** Decides which ranges can be read in chunks, and how such a read continues. Server and client share these rules. */
public final class RangeChunkingRules {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private RangeChunkingRules() {}

    /** Returns whether the request asks for ascending key order. */
    public static boolean isInKeyOrder(RangeRequest request) {
        RangeRequest.SortOrder order = request.getSortOrder();
        return request.getSortTarget() == RangeRequest.SortTarget.KEY
                && (order == RangeRequest.SortOrder.NONE || order == RangeRequest.SortOrder.ASCEND);
    }

    /** Returns whether the request has a bound on modRevision or createRevision. */
    public static boolean filtersRevisions(RangeRequest request) {
        return request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
    }

    /** Returns whether the response has at most one key. */
    public static boolean isAlwaysShort(RangeRequest request) {
        return request.getRangeEnd().isEmpty() || request.getCountOnly();
    }

    /**
     * Returns the request for the keys after a chunk.
     *
     * @param chunk a chunk with at least one key. If it reaches the request's limit, the new limit is 0, and the caller
     *     must not send the request
     */
    public static RangeRequest after(RangeRequest request, RangeResponse chunk) {
        int keys = chunk.getKvsCount();
        return request.toBuilder()
                .setKey(chunk.getKvs(keys - 1).getKey().concat(ZERO))
                .setLimit(request.getLimit() > 0 ? request.getLimit() - keys : 0)
                .build();
    }
}
