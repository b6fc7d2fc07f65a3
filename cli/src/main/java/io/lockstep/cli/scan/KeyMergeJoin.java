package io.lockstep.cli.scan;

import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.output.SiteComparisonResult;
import java.util.Optional;

/** Merges the sorted keys of two stores into pairs. It holds only a few pages of each store in memory. */
public final class KeyMergeJoin {
    private final KeyCursor here;
    private final KeyCursor there;

    public KeyMergeJoin(PagedKeyReader here, PagedKeyReader there) {
        this(new KeyCursor(here::next), new KeyCursor(there::next));
    }

    public KeyMergeJoin(KeyCursor here, KeyCursor there) {
        this.here = here;
        this.there = there;
    }

    /** Returns the next pair, or empty at the end. */
    public Optional<SiteComparisonResult.Pair> next() {
        KeyValue one = here.peek();
        KeyValue other = there.peek();
        if (one == null && other == null) {
            return Optional.empty();
        }
        int order = one == null ? 1 : other == null ? -1 : KeyCursor.ORDER.compare(one.getKey(), other.getKey());
        return Optional.of(
                new SiteComparisonResult.Pair(order <= 0 ? here.take() : null, order >= 0 ? there.take() : null));
    }
}
