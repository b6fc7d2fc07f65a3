package io.lockstep.node.state.mvcc;

import io.lockstep.api.RangeRequest.SortTarget;
import java.util.Comparator;

/** The sort order that a range request asks for. Ties stay in ascending key order, even in a descending sort. */
final class KeyValueOrder implements Comparator<KeyValueOrder.Candidate> {
    /** A key-value pair and its position in key order. */
    record Candidate(long place, StoredKeyValue kv) {}

    private final Comparator<Candidate> comparison;

    KeyValueOrder(SortTarget target, boolean descending) {
        Comparator<Candidate> byTarget = switch (target) {
            case KEY, UNRECOGNIZED -> Comparator.comparingLong(Candidate::place);
            case VERSION -> Comparator.comparingLong(c -> c.kv().version());
            case CREATE -> Comparator.comparingLong(c -> c.kv().createRevision());
            case MOD -> Comparator.comparingLong(c -> c.kv().modRevision());
            case VALUE -> (a, b) -> a.kv().compareValueTo(b.kv());
        };
        this.comparison =
                (descending ? byTarget.reversed() : byTarget).thenComparing(Comparator.comparingLong(Candidate::place));
    }

    @Override
    public int compare(Candidate a, Candidate b) {
        return comparison.compare(a, b);
    }
}
