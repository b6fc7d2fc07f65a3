package io.lockstep.node.site.share;

import io.lockstep.node.site.source.SiteMemory;
import io.lockstep.node.state.share.ShareLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Divides the memory for pulled pages among the links. Only the share thread uses it.
 *
 * <p><b>Problem.</b> A site may have 112 links, a page may have 13 MiB, and nobody knows its size before it arrives.
 * Each link must always have a pull open, or its staleness bound would grow.
 *
 * <p><b>Rule.</b> Each link has an equal share, and drops a larger page unread. It then waits for one of a few permits,
 * pulls the page again, and holds the permit until the page is merged.
 */
final class PageMemory {
    /** A link holds up to two pages, and a parsed page takes about twice its size. */
    private static final int COPIES = 4;

    private final SiteMemory memory;
    private final IntSupplier links;

    /** The links that hold a permit, and then those that wait for one. */
    private final List<Object> queue = new ArrayList<>();

    PageMemory(SiteMemory memory, IntSupplier links) {
        this.memory = memory;
        this.links = links;
    }

    /** Returns the largest page that a link may receive. */
    int maxPageBytes(boolean hasPermit) {
        return hasPermit
                ? memory.responseBytes()
                : (int) (memory.bufferBytes() / COPIES / Math.max(1, links.getAsInt()));
    }

    /** Returns whether the link has a permit now. Otherwise it keeps its place in the queue, and must ask again. */
    boolean tryAcquire(Object link) {
        if (!queue.contains(link)) {
            queue.add(link);
        }
        return queue.indexOf(link) < Math.max(1, memory.bufferBytes() / ShareLimits.MAX_ROW_BYTES);
    }

    /** Releases the link's permit, or its place in the queue. */
    void release(Object link) {
        queue.remove(link);
    }
}
