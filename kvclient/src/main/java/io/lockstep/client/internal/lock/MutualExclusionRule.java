package io.lockstep.client.internal.lock;

import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Op;
import io.lockstep.client.internal.lock.WaiterKeyLayout.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The rule of a lock: a participant's turn comes when no older participant of certain kinds is left. Until then, it
 * waits for the deletion of the key directly ahead of its own.
 *
 * @param kinds the kinds of participants to wait for
 * @param ranges where their keys are; a range may contain the participant's own key
 * @param timeoutReason see {@link AcquireRule#timeoutReason}
 */
public record MutualExclusionRule(WaiterKeyLayout layout, Set<Kind> kinds, List<KeyRange> ranges, String timeoutReason)
        implements AcquireRule {
    /** The kinds that grant access to something. A barrier does not, so it may have the name of a lock. */
    static final Set<Kind> HOLDERS = Set.of(Kind.LOCK, Kind.READ, Kind.WRITE, Kind.PERMIT);

    private static final String OTHERS = "waited behind other callers";

    /** A lock or a candidate waits for all kinds of holders. One read is quicker than one for each kind. */
    static MutualExclusionRule ofLock(WaiterKeyLayout layout) {
        return new MutualExclusionRule(layout, HOLDERS, List.of(layout.all()), OTHERS);
    }

    static MutualExclusionRule ofWriter(WaiterKeyLayout layout) {
        return of(layout, OTHERS, Kind.LOCK, Kind.READ, Kind.WRITE, Kind.PERMIT);
    }

    static MutualExclusionRule ofReader(WaiterKeyLayout layout) {
        return of(layout, OTHERS, Kind.LOCK, Kind.WRITE, Kind.PERMIT);
    }

    public static MutualExclusionRule of(WaiterKeyLayout layout, String obstacle, Kind... kinds) {
        return new MutualExclusionRule(
                layout, Set.of(kinds), Stream.of(kinds).map(layout::range).toList(), obstacle);
    }

    @Override
    public List<Op> queueReads(long created) {
        return ranges.stream()
                .map(range -> AcquireRule.before(created, range, 1))
                .toList();
    }

    @Override
    public boolean counts(KeyValue found) {
        return layout.is(found, kinds);
    }

    @Override
    public Verdict decide(long created, QueueState queueState) {
        List<KeyValue> before = queueState.before(created, this);
        if (before.isEmpty()) {
            return queueState.hasMore() ? new ScanAllWaiters() : new Acquired();
        }
        return AwaitDeletion.of(before.get(0));
    }

    @Override
    public String holder(long created, QueueState queueState) {
        return queueState.oldestBefore(created, this);
    }
}
