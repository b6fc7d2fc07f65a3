package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Compare;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.SingleKeyResults;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * The rule of a barrier: a party may enter when enough parties are waiting, and the previous group has left.
 *
 * <p>Each party has a key, and the barrier has one more key, the door. One write to the door admits a group, so all
 * parties agree on who is inside: the door's value is a revision, and parties whose keys were created up to that
 * revision are inside. A party that sees enough waiting parties writes the door for the oldest of them. The newest
 * party always sees them all; the others watch only the door.
 *
 * @param size how many parties form a group
 */
public record BarrierRule(WaiterKeyLayout layout, int size) implements AcquireRule {
    private KeyRange parties() {
        return layout.range(WaiterKeyLayout.Kind.PARTY);
    }

    private ByteString door() {
        return layout.below("door");
    }

    /** Returns the size, as the value of each party's key. */
    ByteString number() {
        return ByteString.copyFromUtf8(Integer.toString(size));
    }

    @Override
    public List<Op> queueReads(long created) {
        GetOptions oldest = GetOptions.DEFAULT
                .range(parties().end())
                .sort(SortTarget.CREATE, SortOrder.ASCEND)
                .limit(2L * size);
        return List.of(Op.get(door()), Op.get(parties().key(), oldest));
    }

    @Override
    public boolean counts(KeyValue found) {
        return layout.is(found, Set.of(WaiterKeyLayout.Kind.PARTY));
    }

    private boolean agrees(KeyValue party) {
        return party.getValue().equals(number());
    }

    @Override
    public Verdict decide(long created, QueueState queueState) {
        long newestInside = newestInside(queueState);
        if (created <= newestInside) {
            return new Acquired();
        }
        List<KeyValue> found = queueState.reads().get(1).getKvsList().stream()
                .filter(this::counts)
                .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
                .toList();
        List<KeyValue> inside = found.stream()
                .filter(each -> each.getCreateRevision() <= newestInside)
                .toList();
        List<KeyValue> outside = found.subList(inside.size(), found.size());
        if (!outside.isEmpty() && !agrees(outside.get(0))) {
            return new Refuse("a party waits at this barrier for "
                    + outside.get(0).getValue().toStringUtf8() + " parties, not " + size
                    + ": give all parties the same number, or use another name");
        }
        List<KeyValue> waiting = outside.stream().filter(this::agrees).toList();
        if (waiting.size() < size && queueState.hasMore()) {
            return new ScanAllWaiters();
        }
        if (waiting.size() < size) {
            return new AwaitChange(door());
        }
        if (!inside.isEmpty()) {
            return AwaitDeletion.of(inside.get(inside.size() - 1));
        }
        long doorRevision = SingleKeyResults.key(queueState.reads().get(0)).getModRevision();
        String opened = Long.toString(waiting.get(size - 1).getCreateRevision());
        return new Change(
                Compare.modRevision(door()).equalTo(doorRevision), Op.put(door(), ByteString.copyFromUtf8(opened)));
    }

    /**
     * Returns the create revision of the newest admitted party, or 0 if none was admitted. If no party can have written
     * the door's value, as when it was copied from another cluster, it counts as 0.
     */
    public static long newestInside(QueueState queueState) {
        RangeResponse found = queueState.reads().get(0);
        if (found.getKvsCount() == 0) {
            return 0;
        }
        KeyValue written = found.getKvs(0);
        try {
            long newest = Long.parseLong(written.getValue().toStringUtf8());
            return newest < written.getModRevision() ? newest : 0;
        } catch (NumberFormatException notOurs) {
            return 0;
        }
    }

    /** The last party to leave deletes the barrier's own key, the door. */
    @Override
    public List<Op> opsOnRelease(ByteString key) {
        ByteString afterKey = key.concat(ByteString.copyFrom(new byte[1]));
        Txn removal = Txn.when(
                        Compare.missing(parties().key()).forRange(key),
                        Compare.missing(afterKey).forRange(parties().end()))
                .then(Op.delete(door()));
        return List.of(Op.txn(removal));
    }

    @Override
    public String timeoutReason() {
        return "the barrier for " + size + " parties stayed closed";
    }
}
