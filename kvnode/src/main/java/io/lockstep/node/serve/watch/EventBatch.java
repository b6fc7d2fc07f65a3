package io.lockstep.node.serve.watch;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;

/**
 * A sequence of consecutive events, indexed by key. The events were either just applied or read from history.
 *
 * <p>The batch groups together the watchers that want the same events in the same form, even if the watchers' key
 * ranges differ. It builds the event list of only one group at a time, so the memory for these lists does not grow with
 * the number of watchers. Only the watch thread uses this class.
 */
final class EventBatch {
    private final List<WatchEvent> events;
    /** The positions of the events, sorted by key. */
    private final Integer[] byKey;

    /** A part of {@link #byKey}, and the {@link Watcher#options} with which it is watched. */
    private record Selection(int from, int to, int options) {}

    /** @param events in the order in which they happened */
    EventBatch(List<WatchEvent> events) {
        this.events = events;
        byKey = new Integer[events.size()];
        Arrays.setAll(byKey, position -> position);
        Arrays.sort(byKey, Comparator.comparing(this::keyAt, WatchRange.ORDER));
    }

    /** Calls the action for each group of watchers, with its events in order. There may be none. */
    void forEachGroup(List<Watcher> watchers, BiConsumer<List<Watcher>, List<WatchEvent>> action) {
        Map<Selection, List<Watcher>> groups = new LinkedHashMap<>();
        for (Watcher watcher : watchers) {
            groups.computeIfAbsent(selectionOf(watcher), selection -> new ArrayList<>())
                    .add(watcher);
        }
        groups.forEach((selection, group) -> action.accept(group, select(selection, group.get(0))));
    }

    private Selection selectionOf(Watcher watcher) {
        WatchRange range = watcher.range;
        int from = skipWhile(0, byKey.length, i -> WatchRange.ORDER.compare(keyAt(byKey[i]), range.key()) < 0);
        int to = skipWhile(from, byKey.length, i -> range.contains(keyAt(byKey[i])));
        return new Selection(from, to, watcher.options());
    }

    /** Finds the first number that fails the test, by binary search. Returns the end if there is none. */
    static int skipWhile(int from, int end, IntPredicate test) {
        int low = from;
        int high = end;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (test.test(middle)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private List<WatchEvent> select(Selection selection, Watcher watcher) {
        Integer[] positions = Arrays.copyOfRange(byKey, selection.from, selection.to);
        Arrays.sort(positions);
        List<WatchEvent> selected = new ArrayList<>(positions.length);
        for (int position : positions) {
            if (watcher.wants(events.get(position))) {
                selected.add(events.get(position));
            }
        }
        return selected;
    }

    private ByteString keyAt(int position) {
        return events.get(position).change().key();
    }
}
