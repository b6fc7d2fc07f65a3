package io.lockstep.node.rpc.kv;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.rpc.response.EncodedRangeResponse;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import io.lockstep.proto.range.RangeChunkingRules;

/**
 * Reads one page of a past revision, without counting the rest of its range. No index has the counts of the past, so
 * after a large deletion, counting takes a lookup for each deleted key.
 */
record PastPageRead(RangeRequest request) implements ReadExecutor.Body<EncodedRangeResponse> {
    /** A page ends with the key that brings it to this size. */
    private static final int PAGE_BYTES = 1 << 20;

    /** Bounds the time of a page. Skipping a deleted key takes time too, and there may be millions in a row. */
    private static final int MAX_VISITED_KEYS = 5_000;

    static boolean supports(RangeRequest request, ReadViewProvider views) {
        return isPast(request.getRevision(), views)
                && RangeChunkingRules.isInKeyOrder(request)
                && !RangeChunkingRules.filtersRevisions(request)
                && !RangeChunkingRules.isAlwaysShort(request);
    }

    private static boolean isPast(long revision, ReadViewProvider views) {
        try (ReadView newest = views.acquire()) {
            return revision > 0 && revision < newest.revision();
        }
    }

    @Override
    public EncodedRangeResponse read(ReadView view, ResponseHeader header) {
        return EncodedRangeResponse.of(header, view.pastPage(request, PAGE_BYTES, MAX_VISITED_KEYS));
    }
}
