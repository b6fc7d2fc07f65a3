package io.lockstep.client.internal.keys;

import io.grpc.Status;
import io.lockstep.api.RangeResponse;
import io.lockstep.client.ClientException;
import io.lockstep.client.internal.call.AttemptFailure;

/**
 * Chooses the number of keys in each page of a long list. It adapts to the size of the values, and to a link that is
 * too thin to carry a page within the timeout. One thread uses an instance.
 */
public final class PageSize {
    private static final int MAX_KEYS = 10_000;
    private static final long MAX_BYTES = 4L << 20;
    private static final long MIN_BYTES = 16 << 10;

    private long keys;
    private long bytes = MAX_BYTES;
    private boolean wasSlow;

    public PageSize(int firstKeys) {
        keys = firstKeys;
    }

    /** The limit of the next read. */
    public long keys() {
        return keys;
    }

    public void onPage(RangeResponse page) {
        wasSlow = false;
        if (page.getKvsCount() > 0) {
            long bytesEach = Math.max(1, page.getSerializedSize() / page.getKvsCount());
            keys = Math.max(1, Math.min(Math.min(keys * 4, MAX_KEYS), bytes / bytesEach));
        }
    }

    /** Returns whether the read should be repeated with a smaller page, because the link was too thin for this one. */
    public boolean shrinkIfSlow(ClientException failed) {
        // The rest of an abandoned page may still block the link, so that the next response does not even begin.
        wasSlow = AttemptFailure.isSlowResponse(failed) || (wasSlow && failed.code() == Status.Code.DEADLINE_EXCEEDED);
        if (wasSlow) {
            bytes = Math.max(MIN_BYTES, bytes / 4);
        }
        return wasSlow && shrink();
    }

    /** Makes the next page smaller. Returns false if it had only one key. */
    public boolean shrink() {
        boolean possible = keys > 1;
        keys = Math.max(1, keys / 16);
        return possible;
    }
}
