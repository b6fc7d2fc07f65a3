package io.lockstep.cli.scan;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Walks through pages key by key. */
public final class KeyCursor {
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private final Supplier<List<KeyValue>> pages;
    private Iterator<KeyValue> page = List.<KeyValue>of().iterator();
    private @Nullable KeyValue first;
    private boolean isOver;

    /** @param pages returns an empty list at the end */
    public KeyCursor(Supplier<List<KeyValue>> pages) {
        this.pages = pages;
    }

    @Nullable
    KeyValue peek() {
        if (first == null && !isOver) {
            if (!page.hasNext()) {
                page = pages.get().iterator();
            }
            isOver = !page.hasNext();
            first = isOver ? null : page.next();
        }
        return first;
    }

    @Nullable
    KeyValue take() {
        KeyValue taken = peek();
        first = null;
        return taken;
    }

    /** Drops all smaller keys, and returns this one, or null if it does not exist. */
    public @Nullable KeyValue skipTo(ByteString key) {
        KeyValue next = peek();
        while (next != null && ORDER.compare(next.getKey(), key) < 0) {
            take();
            next = peek();
        }
        return next != null && next.getKey().equals(key) ? next : null;
    }
}
