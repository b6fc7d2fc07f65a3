package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.check.CheckResult;

/**
 * Unique values of mixed sizes. Long ones make the events for a slow watcher overflow the server's buffer, and the
 * server stores large ones apart from their keys.
 */
final class UniqueValueGenerator {
    private static final int LONG_EVERY = 8;
    private static final int LARGE_EVERY = 64;
    private static final String LONG = CheckResult.FILLER.repeat(4_000);
    private static final String LARGE = CheckResult.FILLER.repeat(33 << 10);

    private int count; // shared by the client threads, guarded by this

    synchronized String next() {
        String value = "v." + count++;
        if (count % LARGE_EVERY == 0) {
            return value + LARGE;
        }
        return count % LONG_EVERY == 0 ? value + LONG : value;
    }
}
