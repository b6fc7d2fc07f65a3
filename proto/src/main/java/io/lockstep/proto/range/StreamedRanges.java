package io.lockstep.proto.range;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;

/** Which ranges can be read chunk by chunk, and how such a read continues. Server and client follow the same rules. Pure. */
public final class StreamedRanges {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private StreamedRanges() {}

    /** Whether the keys come in ascending order. */
    public static boolean isInKeyOrder(RangeRequest request) {
        RangeRequest.SortOrder order = request.getSortOrder();
        return request.getSortTarget() == RangeRequest.SortTarget.KEY
                && (order == RangeRequest.SortOrder.NONE || order == RangeRequest.SortOrder.ASCEND);
    }

    /** Whether one of the four bounds on the revisions of keys is set. */
    public static boolean filtersRevisions(RangeRequest request) {
        return request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
    }

    /** Whether the answer has one key at most. */
    public static boolean isAlwaysShort(RangeRequest request) {
        return request.getRangeEnd().isEmpty() || request.getCountOnly();
    }

    /**
     * Returns the request for the keys after a chunk.
     *
     * @param chunk has at least one key. If it has as many as the request's limit, the new limit is 0, and nothing is left to ask for
     */
    public static RangeRequest after(RangeRequest request, RangeResponse chunk) {
        int keys = chunk.getKvsCount();
        return request.toBuilder()
                .setKey(chunk.getKvs(keys - 1).getKey().concat(ZERO))
                .setLimit(request.getLimit() > 0 ? request.getLimit() - keys : 0)
                .build();
    }
}
