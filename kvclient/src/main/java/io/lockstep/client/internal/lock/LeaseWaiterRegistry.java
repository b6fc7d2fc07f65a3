package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one lease in the queues of locks and elections. Entries with the same name and owner share one key,
 * which makes a lock re-entrant. The key is deleted only when the last of these entries is released, since any of them
 * may hold the lock. An entry that is added during the deletion waits until the deletion has ended.
 *
 * <p>The first owner gets the key that etcd's libraries would use. While that key is in use, other owners get the same
 * key with a number appended, and so queue as if they had another lease.
 *
 * <p>Thread safe. No call is started under the lock.
 */
final class LeaseWaiterRegistry {
    private final Map<ByteString, SameKey> byKey = new HashMap<>();
    private final Map<Owned, ByteString> byOwner = new HashMap<>();
    private long numbers;

    private record Owned(ByteString plainKey, Object owner) {}

    private static final class SameKey {
        private @Nullable Owned owned;
        private final Set<LockQueueEntry> entries = new HashSet<>();
        private long created;
        private long token;
        private CompletableFuture<Void> deleted = CompletableFuture.completedFuture(null);
    }

    /** Returns a number that makes a key unique among the entries of this lease. */
    synchronized long nextNumber() {
        return ++numbers;
    }

    /**
     * Assigns a key to the entry. The future completes when the entry may put that key, and never fails.
     *
     * @param wanted the preferred key, which is changed only if another owner has it
     */
    synchronized CompletableFuture<Void> admit(LockQueueEntry entry, WaiterKey wanted) {
        Object owner = wanted.owner();
        if (owner == null) {
            return enter(entry);
        }
        Owned owned = new Owned(wanted.key(), owner);
        entry.assign(wanted.withKey(byOwner.computeIfAbsent(owned, first -> unused(wanted.key()))));
        byKey.computeIfAbsent(entry.key(), key -> new SameKey()).owned = owned;
        return enter(entry);
    }

    private ByteString unused(ByteString plainKey) {
        SameKey same = byKey.get(plainKey);
        boolean isFree = same == null || same.entries.isEmpty();
        return isFree ? plainKey : plainKey.concat(ByteString.copyFromUtf8("-" + nextNumber()));
    }

    /** Like {@link #admit}, but keeps the key that the entry already has. */
    synchronized CompletableFuture<Void> enter(LockQueueEntry entry) {
        SameKey same = byKey.computeIfAbsent(entry.key(), key -> new SameKey());
        if (!same.entries.isEmpty()) {
            entry.sharesKey = true;
            same.entries.iterator().next().sharesKey = true; // any others are marked already
        }
        same.entries.add(entry);
        return same.deleted;
    }

    /**
     * Releases the entry. The future completes when the key is deleted, or at once if other entries still need the key
     * or this entry was already released.
     */
    CompletableFuture<Void> leave(LockQueueEntry entry, Supplier<CompletableFuture<Void>> delete) {
        CompletableFuture<Void> deleted = new CompletableFuture<>();
        CompletableFuture<Void> before;
        synchronized (this) {
            SameKey same = byKey.get(entry.key());
            if (same == null || !same.entries.remove(entry) || !same.entries.isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            byOwner.remove(same.owned);
            same.owned = null;
            before = same.deleted;
            same.deleted = deleted;
        }
        before.thenCompose(free -> delete.get()).whenComplete((done, failure) -> {
            forget(entry.key(), deleted);
            deleted.complete(null);
        });
        return deleted;
    }

    /**
     * Returns the fencing token of an entry whose turn has come at this revision. Entries that share a key also share the
     * first one's token, or another system would refuse the outer holder after it has seen the inner one.
     */
    synchronized long token(LockQueueEntry entry, long revision) {
        SameKey same = byKey.get(entry.key());
        if (same == null) {
            return revision;
        }
        if (same.created != entry.created()) {
            same.created = entry.created();
            same.token = revision;
        }
        return same.token;
    }

    private synchronized void forget(ByteString key, CompletableFuture<Void> deleted) {
        SameKey same = byKey.get(key);
        if (same != null && same.entries.isEmpty() && same.deleted == deleted) {
            byKey.remove(key);
        }
    }

    /** Ends all entries, whether waiting or holding, because the lease has ended. */
    void end(String why) {
        List<LockQueueEntry> all;
        synchronized (this) {
            all = byKey.values().stream().flatMap(same -> same.entries.stream()).toList();
        }
        all.forEach(entry -> entry.end(why));
    }
}
