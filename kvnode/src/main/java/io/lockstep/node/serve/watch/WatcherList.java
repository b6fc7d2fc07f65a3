package io.lockstep.node.serve.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The watchers of one key or range. Each watcher stores its own position in this list, so that it can be removed in
 * constant time.
 */
final class WatcherList {
    private final List<Watcher> watchers = new ArrayList<>(1);

    void add(Watcher watcher) {
        watcher.slot = watchers.size();
        watchers.add(watcher);
    }

    void remove(Watcher watcher) {
        Watcher last = watchers.remove(watchers.size() - 1);
        if (last != watcher) {
            watchers.set(watcher.slot, last);
            last.slot = watcher.slot;
        }
    }

    boolean isEmpty() {
        return watchers.isEmpty();
    }

    void forEach(Consumer<Watcher> action) {
        watchers.forEach(action);
    }
}
