package io.lockstep.client.internal.lock;

import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Op;
import io.lockstep.client.internal.lock.Entrants.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rule of a lock: a participant's turn comes when no older caller of certain kinds is left. Until then, it waits for
 * the deletion of the key directly ahead of its own.
 *
 * @param kinds the kinds of callers to wait for
 * @param ranges where their keys are; a range may contain the participant's own key
 * @param obstacle see {@link Turn#obstacle}
 */
public record Rivals(Entrants entrants, Set<Kind> kinds, List<KeyRange> ranges, String obstacle) implements Turn {
    /** The kinds that grant access to something. A barrier does not, so it may have the name of a lock. */
    static final Set<Kind> HOLDERS = Set.of(Kind.LOCK, Kind.READ, Kind.WRITE, Kind.PERMIT);

    private static final String OTHERS = "waited behind other callers";

    /** A lock or a candidate waits for everybody. One read is quicker than one for each kind. */
    static Rivals ofLock(Entrants entrants) {
        return new Rivals(entrants, HOLDERS, List.of(entrants.all()), OTHERS);
    }

    static Rivals ofWriter(Entrants entrants) {
        return of(entrants, OTHERS, Kind.LOCK, Kind.READ, Kind.WRITE, Kind.PERMIT);
    }

    static Rivals ofReader(Entrants entrants) {
        return of(entrants, OTHERS, Kind.LOCK, Kind.WRITE, Kind.PERMIT);
    }

    public static Rivals of(Entrants entrants, String obstacle, Kind... kinds) {
        return new Rivals(
                entrants, Set.of(kinds), Stream.of(kinds).map(entrants::range).toList(), obstacle);
    }

    @Override
    public List<Op> question(long created) {
        return ranges.stream().map(range -> Turn.before(created, range, 1)).toList();
    }

    @Override
    public boolean counts(KeyValue found) {
        return entrants.is(found, kinds);
    }

    @Override
    public Verdict judge(long created, Look look) {
        List<KeyValue> before = look.before(created, this);
        if (before.isEmpty()) {
            return look.hasMore() ? new LookDeeper() : new Come();
        }
        return AwaitDeletion.of(before.get(0));
    }

    @Override
    public String holder(long created, Look look) {
        return look.oldestBefore(created, this);
    }
}
