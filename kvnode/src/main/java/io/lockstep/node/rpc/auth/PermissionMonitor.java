package io.lockstep.node.rpc.auth;

import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the permission checks of long calls whenever users or roles have changed, so that a call which only waits ends
 * too. Any thread may add and remove checks; one thread ticks.
 */
public final class PermissionMonitor {
    private final ReadViewProvider views;

    /** The limits on open calls and streams bound this set. */
    private final Set<Runnable> checks = ConcurrentHashMap.newKeySet();

    /** The permissions at the last round of checks. Each change makes a new object. Ticking thread only. */
    private @Nullable Object checked;

    public PermissionMonitor(ReadViewProvider views) {
        this.views = views;
    }

    /**
     * Runs the check now, and after each change until it is removed.
     *
     * @param check ends its call if the newest permissions forbid it; must not block
     * @return the action that removes the check
     */
    public Runnable add(Runnable check) {
        checks.add(check);
        check.run();
        return () -> checks.remove(check);
    }

    public void onTick() {
        if (checks.isEmpty()) {
            return;
        }
        try (ReadView view = views.acquire()) {
            if (view.permissions() == checked) {
                return;
            }
            checked = view.permissions();
        }
        checks.forEach(Runnable::run);
    }
}
