package io.lockstep.node.site.follow;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.site.source.SourceClient;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Iterates over this site's keys, without their values. Only the resync thread uses it. */
final class LocalKeyIterator {

    private final LocalStandbyNode here;
    private final Deque<KeyValue> page = new ArrayDeque<>();
    private ByteString from;
    private boolean more = true;

    LocalKeyIterator(LocalStandbyNode here, ByteString first) {
        this.here = here;
        this.from = first;
    }

    /** Returns the next key without consuming it, or null if there is none. */
    @Nullable
    KeyValue peek() {
        if (page.isEmpty() && more) {
            page.addAll(here.keys(from, SourceKeyReader.TARGET_BYTES));
            more = !page.isEmpty();
            if (more) {
                from = SourceClient.keyAfter(page.getLast().getKey());
            }
        }
        return page.peek();
    }

    void remove() {
        page.remove();
    }
}
