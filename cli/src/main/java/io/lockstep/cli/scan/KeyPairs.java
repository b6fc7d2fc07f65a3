package io.lockstep.cli.scan;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.output.Compared;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Merges the sorted keys of two stores into pairs. It holds only a few pages of each store in memory. */
public final class KeyPairs {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private final Cursor here;
    private final Cursor there;

    public KeyPairs(KeyPages here, KeyPages there) {
        this.here = new Cursor(here);
        this.there = new Cursor(there);
    }

    /** Returns the next pair, or empty at the end. */
    public Optional<Compared.Pair> next() {
        KeyValue one = here.peek();
        KeyValue other = there.peek();
        if (one == null && other == null) {
            return Optional.empty();
        }
        int order = one == null ? 1 : other == null ? -1 : ORDER.compare(one.getKey(), other.getKey());
        return Optional.of(new Compared.Pair(order <= 0 ? here.take() : null, order >= 0 ? there.take() : null));
    }

    private static final class Cursor {
        private final KeyPages pages;
        private Iterator<KeyValue> page = List.<KeyValue>of().iterator();
        private @Nullable KeyValue first;
        private boolean isOver;

        Cursor(KeyPages pages) {
            this.pages = pages;
        }

        @Nullable
        KeyValue peek() {
            if (first == null && !isOver) {
                if (!page.hasNext()) {
                    page = pages.next().iterator();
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
    }
}
