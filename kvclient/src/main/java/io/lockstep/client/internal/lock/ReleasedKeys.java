package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The keys of locks that were released under a user's own lease. A restore or a promotion can bring such a key back. It
 * would then hold the lock for as long as the lease is renewed, although nobody uses it. So the client deletes these keys
 * again when it notices a break in the cluster's history.
 *
 * <p>The lock is between the threads that release locks and the event loop.
 */
final class ReleasedKeys {
    /** The oldest keys are forgotten beyond this number. */
    private static final int MAX_KEYS = 256;

    private final Map<ByteString, LockQueueEntry> entries = new LinkedHashMap<>();

    synchronized void add(LockQueueEntry entry) {
        entries.remove(entry.key());
        entries.put(entry.key(), entry);
        if (entries.size() > MAX_KEYS) {
            entries.remove(entries.keySet().iterator().next());
        }
    }

    synchronized List<LockQueueEntry> all() {
        return List.copyOf(entries.values());
    }
}
