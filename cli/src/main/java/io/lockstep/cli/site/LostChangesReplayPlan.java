package io.lockstep.cli.site;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.output.LostChange;
import io.lockstep.cli.output.LostChange.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which lost changes are written back. Its only inputs are the list and the leading site's keys and limits.
 *
 * <p><b>Rule.</b> A key is unchanged if it still has the value that its first lost change replaced, from a revision
 * before that change. Only unchanged keys are written. A revision is written completely or not at all. If it is
 * skipped, so are the later changes of its keys.
 *
 * <p><b>A second run.</b> A key that has a value from the list may have got it from an earlier run, or from a client:
 * both sites may have raised a counter from 5 to 6. So such a key is never written again. Instead, revisions that share
 * keys form a group, which {@link LostChangesReplay} writes atomically.
 *
 * <p><b>Leases.</b> A key with a lease belongs to a live client, which may have released it at the leading site since.
 * Such a key is not written, and the end of a lease is not replayed: the leading site expires its own leases.
 */
final class LostChangesReplayPlan {
    enum Verdict {
        WRITE,
        /** The key already has the result of this change, or of a later one. */
        PRESENT,
        LEASED,
        /** The key has changed at the leading site. */
        CHANGED,
        /** The key is unchanged, but its transaction or one of its earlier changes has a conflict. */
        DEPENDS
    }

    private final Map<LostChange, Verdict> verdicts = new HashMap<>();
    private final Map<ByteString, KeyValue> current;
    private final Set<ByteString> deleted;
    private final List<List<LostChange>> revisions;
    private final List<List<LostChange>> groups = new ArrayList<>();

    /**
     * @param current the list's keys that exist at the leading site, with their current values
     * @param deleted the list's keys that were deleted since, perhaps after a replay or by a peer that saw the put
     * @param fits whether the leading site accepts these changes in one transaction
     */
    LostChangesReplayPlan(
            List<LostChange> list,
            Map<ByteString, KeyValue> current,
            Set<ByteString> deleted,
            Predicate<List<LostChange>> fits) {
        this.current = current;
        this.deleted = deleted;
        List<LostChange> changes = list.stream()
                .sorted(Comparator.comparingLong(change -> change.revision().number()))
                .toList();
        this.revisions = byRevision(changes);
        long last = changes.isEmpty()
                ? 0
                : changes.get(changes.size() - 1).revision().number();
        long newest = last == 0 ? Long.MAX_VALUE : last;
        changes.stream()
                .collect(Collectors.groupingBy(LostChange::key))
                .forEach((key, ofKey) -> judge(ofKey, current.get(key), newest));
        keepRevisionsWhole(fits);
        acceptRestoredKeys(changes);
        group();
    }

    /** Divides sorted changes into their revisions. A change whose revision is unknown stands alone. */
    static List<List<LostChange>> byRevision(List<LostChange> changes) {
        List<List<LostChange>> revisions = new ArrayList<>();
        long last = 0;
        for (LostChange change : changes) {
            if (last == 0 || change.revision().number() != last) {
                revisions.add(new ArrayList<>());
            }
            revisions.get(revisions.size() - 1).add(change);
            last = change.revision().number();
        }
        return revisions;
    }

    static Collection<LostChange> lastOfEachKey(List<LostChange> changes) {
        Map<ByteString, LostChange> last = new LinkedHashMap<>();
        changes.forEach(change -> last.put(change.key(), change));
        return last.values();
    }

    /** All changes, in the order in which they happened. */
    List<LostChange> changes() {
        return revisions.stream().flatMap(List::stream).toList();
    }

    Verdict verdict(LostChange change) {
        return verdicts.getOrDefault(change, Verdict.CHANGED);
    }

    /** The changes to write. Different groups have no key in common. */
    List<List<LostChange>> groups() {
        return groups;
    }

    /** @param newest the revision to assume for a deletion whose revision is unknown */
    private void judge(List<LostChange> ofKey, @Nullable KeyValue now, long newest) {
        LostChange first = ofKey.get(0);
        long revision =
                first.revision().number() == 0 ? newest : first.revision().number();
        boolean unchanged = !first.previousUnknown()
                && !deleted.contains(first.key())
                && has(now, first.previous())
                && (now == null || now.getModRevision() < revision);
        // A list from release 0.2.0 does not record leases. So if the key has a lease at the leading site, its listed
        // deletion may be an expiry.
        boolean unlistedLease = unchanged
                && now != null
                && now.getLease() != first.previous().map(Value::lease).orElse(0L);
        if (unlistedLease || ofKey.stream().anyMatch(LostChangesReplayPlan::needsLease)) {
            ofKey.forEach(change -> verdicts.put(change, Verdict.LEASED));
            return;
        }
        boolean reached = false;
        for (int i = ofKey.size() - 1; i >= 0; i--) {
            reached |= has(now, ofKey.get(i).now());
            verdicts.put(ofKey.get(i), unchanged ? Verdict.WRITE : reached ? Verdict.PRESENT : Verdict.CHANGED);
        }
    }

    private static boolean needsLease(LostChange change) {
        return change.revision().expired()
                || change.now().filter(value -> value.lease() != 0).isPresent();
    }

    private static boolean has(@Nullable KeyValue key, Optional<Value> value) {
        return Optional.ofNullable(key).map(KeyValue::getValue).equals(value.map(Value::bytes));
    }

    private void keepRevisionsWhole(Predicate<List<LostChange>> fits) {
        Set<ByteString> blocked = new HashSet<>();
        for (List<LostChange> revision : revisions) {
            boolean conflicts = revision.stream()
                    .anyMatch(change -> blocked.contains(change.key()) || verdict(change) == Verdict.CHANGED);
            List<LostChange> unleased = revision.stream()
                    .filter(change -> verdict(change) != Verdict.LEASED)
                    .toList();
            int missing = toWrite(revision).size();
            // An earlier run can have written a part of a revision only if that is too large for one transaction.
            if (conflicts || (missing > 0 && missing < unleased.size() && fits.test(unleased))) {
                for (LostChange change : toWrite(revision)) {
                    verdicts.put(change, Verdict.DEPENDS);
                    blocked.add(change.key());
                }
            }
        }
    }

    /**
     * Accepts keys that already have the state in which the list leaves them. For example, a key that the list creates
     * and then deletes looks unchanged after a first run, although the other keys of its transactions have changed.
     * That is no conflict.
     */
    private void acceptRestoredKeys(List<LostChange> changes) {
        Set<ByteString> restored = lastOfEachKey(changes).stream()
                .filter(last -> has(current.get(last.key()), last.now()))
                .map(LostChange::key)
                .collect(Collectors.toSet());
        changes.stream()
                .filter(change -> verdict(change) == Verdict.WRITE)
                .forEach(change -> restored.remove(change.key()));
        changes.stream()
                .filter(change -> restored.contains(change.key()))
                .forEach(change -> verdicts.replace(change, Verdict.DEPENDS, Verdict.PRESENT));
    }

    private List<LostChange> toWrite(List<LostChange> revision) {
        return revision.stream()
                .filter(change -> verdict(change) == Verdict.WRITE)
                .toList();
    }

    /** Joins the revisions that share a key, by union-find over the keys. */
    private void group() {
        List<List<LostChange>> written = revisions.stream()
                .map(this::toWrite)
                .filter(revision -> !revision.isEmpty())
                .toList();
        Map<ByteString, ByteString> parents = new HashMap<>();
        for (List<LostChange> revision : written) {
            ByteString first = root(revision.get(0).key(), parents);
            revision.forEach(change -> parents.put(root(change.key(), parents), first));
        }
        Map<ByteString, List<List<LostChange>>> byRoot = new LinkedHashMap<>();
        for (List<LostChange> revision : written) {
            byRoot.computeIfAbsent(root(revision.get(0).key(), parents), root -> new ArrayList<>())
                    .add(revision);
        }
        for (List<List<LostChange>> group : byRoot.values()) {
            List<LostChange> all = group.stream().flatMap(List::stream).toList();
            if (lastOfEachKey(all).stream().allMatch(last -> has(current.get(last.key()), last.now()))) {
                all.forEach(change -> verdicts.put(change, Verdict.PRESENT));
            } else {
                groups.add(all);
            }
        }
    }

    private static ByteString root(ByteString key, Map<ByteString, ByteString> parents) {
        ByteString root = key;
        for (ByteString up = parents.getOrDefault(root, root);
                !up.equals(root);
                up = parents.getOrDefault(root, root)) {
            parents.put(root, parents.getOrDefault(up, up)); // shortens the path for the next search
            root = up;
        }
        return root;
    }
}
