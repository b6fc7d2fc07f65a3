package io.lockstep.node.serve.watch;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Finds the watchers that watch a given key, without scanning all watchers. Only one thread may use an index at a time.
 */
final class WatcherIndex {
    private final Map<ByteString, WatcherList> byKey = new HashMap<>();
    private final RangeTree ranges = new RangeTree();
    private int size;

    void add(Watcher watcher) {
        size++;
        if (watcher.range.single()) {
            byKey.computeIfAbsent(watcher.range.key(), key -> new WatcherList()).add(watcher);
        } else {
            ranges.add(watcher);
        }
    }

    void remove(Watcher watcher) {
        size--;
        if (!watcher.range.single()) {
            ranges.remove(watcher);
            return;
        }
        WatcherList list = byKey.get(watcher.range.key());
        if (list == null) {
            throw new IllegalStateException("the watcher's key is not in the index");
        }
        list.remove(watcher);
        if (list.isEmpty()) {
            byKey.remove(watcher.range.key());
        }
    }

    /** Calls the action with the watchers of each range that contains the key. Returns whether there are any. */
    boolean forEachOf(ByteString key, Consumer<WatcherList> action) {
        WatcherList list = byKey.get(key);
        if (list != null) {
            action.accept(list);
        }
        return ranges.forEachHolding(key, action) || list != null;
    }

    void forEach(Consumer<Watcher> action) {
        byKey.values().forEach(list -> list.forEach(action));
        ranges.forEach(action);
    }

    int size() {
        return size;
    }
}
