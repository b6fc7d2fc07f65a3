package io.lockstep.node.rpc.kv;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.range.RangeChunkingRules;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Cuts one range into the chunks of a RangeStream, all at the same revision. Each chunk has at least one key unless the
 * range is empty, and only the last has {@code header}, {@code more} and {@code count}. Kubernetes relies on both
 * rules.
 *
 * <p>The chunks are read from the view in which the read began, so a compaction does not disturb them. But a view keeps
 * compacted rows on disk, and so expires after a minute. A slower client gets the rest from newer views at the same
 * revision, unless that revision is compacted. Only one thread may call at a time.
 */
final class RangeChunkReader implements AutoCloseable {
    /** A chunk ends with the key that brings it to this size. */
    static final int CHUNK_BYTES = 256 << 10;

    private final RangeRequest whole;
    private final ResponseHeader header;
    private ReadView view;

    /** The request for the keys that are not sent yet; null after the last chunk. */
    private @Nullable RangeRequest rest;

    private long sent;

    /** @param view must be acquired by the caller; this object closes it */
    RangeChunkReader(RangeRequest request, ReadView view, ResponseHeader header) {
        this.whole = request.getRevision() > 0
                ? request
                : request.toBuilder().setRevision(view.revision()).build();
        this.header = header;
        this.view = view;
        this.rest = whole;
    }

    boolean hasNext() {
        return rest != null;
    }

    /**
     * Reads the next chunk.
     *
     * @param newest replaces the current view if that has expired
     * @throws KvException COMPACTED, FUTURE_REVISION or VIEW_TOO_OLD
     */
    RangeResponse next(ReadView newest) {
        try {
            return read();
        } catch (KvException.Failed failed) {
            // Continue in the newer view only if the timelines are the same. Otherwise the same revision may mean a
            // different state.
            boolean sameHistory =
                    newest.site().getTimelinesList().equals(view.site().getTimelinesList());
            if (failed.error() != KvError.VIEW_TOO_OLD || !sameHistory || !newest.tryAcquire()) {
                throw failed;
            }
            view.close();
            view = newest;
            return read();
        }
    }

    private RangeResponse read() {
        RangeRequest request = Objects.requireNonNull(rest, "the last chunk was read");
        if (RangeChunkingRules.isAlwaysShort(request)) {
            return last(view.range(request).toResponse());
        }
        RangeResponse.Builder chunk = view.rangeChunk(request, CHUNK_BYTES).toResponse();
        if (!chunk.getMore()) {
            return last(chunk.setCount(sent + chunk.getKvsCount()));
        }
        if (chunk.getKvsCount() == request.getLimit()) {
            return last(chunk.setCount(
                    view.range(whole.toBuilder().setCountOnly(true).build()).count()));
        }
        RangeResponse keys = chunk.clearMore().clearCount().build();
        sent += keys.getKvsCount();
        rest = RangeChunkingRules.after(request, keys);
        return keys;
    }

    private RangeResponse last(RangeResponse.Builder chunk) {
        rest = null;
        return chunk.setHeader(header).build();
    }

    @Override
    public void close() {
        view.close();
    }
}
