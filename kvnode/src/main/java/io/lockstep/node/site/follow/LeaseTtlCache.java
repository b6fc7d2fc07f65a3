package io.lockstep.node.site.follow;

import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.log.SourceLease;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Fetches the granted TTLs of leases from the source, and caches them.
 *
 * <p>The source may grant the id of an ended lease again, with another TTL, and its watch reports neither. But the end
 * of a lease deletes all its keys. So each cached TTL has a witness, a key with that lease, and is valid until a change
 * detaches the witness from the lease.
 *
 * <p>The lock is shared by callers and the event loops that deliver responses.
 */
final class LeaseTtlCache {
    private static final int MAX_CALLS = 100;
    private static final int MAX_KNOWN = 10_000;
    /** The TTL used for a lease that has already ended at the source. A later revision deletes its keys. */
    private static final long ENDED_TTL_SECONDS = 1;

    private final SourceClient source;

    /** @param witness the key's hash, since keys may be long; a collision only costs another call */
    private record Known(CompletableFuture<SourceLease> lease, int witness) {}

    /** The cached TTLs by lease id, the oldest first. */
    private final Map<Long, Known> known = new LinkedHashMap<>();

    private final Map<Integer, Long> leasesByWitness = new HashMap<>();

    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int calls;

    LeaseTtlCache(SourceClient source) {
        this.source = source;
    }

    /** Returns the leases to which a revision attaches keys. The caller must pass every revision, in order. */
    CompletableFuture<List<SourceLease>> ofChanges(List<Event> changes, LocalStandbyNode here) {
        return ofKeys(changes.stream().map(Event::getKv).toList(), here);
    }

    /**
     * Returns the leases to which these copied keys are attached. The caller must {@link #clear} the cache when it
     * copies another revision.
     */
    CompletableFuture<List<SourceLease>> ofKeys(List<KeyValue> keys, LocalStandbyNode here) {
        Map<Long, CompletableFuture<SourceLease>> found = new LinkedHashMap<>();
        for (KeyValue key : keys) {
            forgetIfWitness(key);
            if (key.getLease() != 0) {
                found.computeIfAbsent(key.getLease(), id -> leaseOf(key, here));
            }
        }
        return CompletableFuture.allOf(found.values().toArray(CompletableFuture[]::new))
                .thenApply(done ->
                        found.values().stream().map(CompletableFuture::join).toList());
    }

    synchronized void clear() {
        known.clear();
        leasesByWitness.clear();
    }

    private synchronized void forgetIfWitness(KeyValue key) {
        Long witnessed =
                known.isEmpty() ? null : leasesByWitness.get(key.getKey().hashCode());
        if (witnessed != null && witnessed != key.getLease()) {
            forget(witnessed);
        }
    }

    private synchronized void forget(long id) {
        Known old = known.remove(id);
        if (old != null) {
            leasesByWitness.remove(old.witness());
        }
    }

    private CompletableFuture<SourceLease> leaseOf(KeyValue key, LocalStandbyNode here) {
        long id = key.getLease();
        CompletableFuture<Long> asked = new CompletableFuture<>();
        Known fresh;
        synchronized (this) {
            Known before = known.get(id);
            if (before != null && !before.lease().isCompletedExceptionally()) {
                return before.lease();
            }
            forget(id);
            forgetIfWitness(key); // another thread may have cached this witness
            if (known.size() == MAX_KNOWN) {
                forget(known.keySet().iterator().next());
            }
            fresh = new Known(
                    asked.thenApply(ttl -> lease(id, ttl, here)), key.getKey().hashCode());
            known.put(id, fresh);
            leasesByWitness.put(fresh.witness(), id);
            waiting.add(() -> ask(id, asked));
        }
        askNext(0);
        return fresh.lease();
    }

    /**
     * Builds the lease for a command. It replaces an earlier lease with the same id and another TTL, which this site
     * may still have if that lease had no keys or a copy is under way.
     */
    private static SourceLease lease(long id, long ttl, LocalStandbyNode here) {
        return SourceLease.newBuilder()
                .setId(id)
                .setTtl(ttl)
                .setReplaces(ttl != ENDED_TTL_SECONDS && here.hasOtherTtl(id, ttl))
                .build();
    }

    private void askNext(int ended) {
        Runnable next;
        synchronized (this) {
            calls -= ended;
            if (calls >= MAX_CALLS || waiting.isEmpty()) {
                return;
            }
            calls++;
            next = waiting.remove();
        }
        next.run();
    }

    private void ask(long id, CompletableFuture<Long> asked) {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        source.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request, SourceClient.RESPONSE_TIMEOUT)
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        asked.complete(Math.max(ENDED_TTL_SECONDS, response.getGrantedTTL()));
                    } else if (SourceClient.isSiteRefusal(failure)) {
                        // A source that has stopped leading refuses the call if the lease has ended.
                        asked.complete(ENDED_TTL_SECONDS);
                    } else {
                        asked.completeExceptionally(failure);
                    }
                    askNext(1);
                });
    }
}
