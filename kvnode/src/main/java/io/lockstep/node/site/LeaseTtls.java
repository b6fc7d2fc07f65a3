package io.lockstep.node.site;

import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.proto.log.SourceLease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Fetches the granted TTLs of leases from the source, and caches them. The lock is shared by callers and the event
 * loops that deliver answers.
 */
final class LeaseTtls {
    private static final int MAX_CALLS = 100;
    private static final int MAX_KNOWN = 10_000;
    /** Cached TTLs expire, because the source may reuse the id of a lease that has ended. */
    private static final long KNOWN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final SourceClient source;

    private record Known(CompletableFuture<Long> ttl, long nanos) {}

    /** The cached TTLs by lease id. When the cache is full, the oldest entry is evicted. */
    private final Map<Long, Known> known = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Known> eldest) {
            return size() > MAX_KNOWN;
        }
    };

    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int calls;

    LeaseTtls(SourceClient source) {
        this.source = source;
    }

    /** @param ids lease ids, without duplicates */
    CompletableFuture<List<SourceLease>> of(Collection<Long> ids) {
        List<CompletableFuture<SourceLease>> found = new ArrayList<>();
        for (long id : ids) {
            found.add(ttl(id).thenApply(ttl ->
                    SourceLease.newBuilder().setId(id).setTtl(ttl).build()));
        }
        return CompletableFuture.allOf(found.toArray(CompletableFuture[]::new))
                .thenApply(done -> found.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<Long> ttl(long id) {
        CompletableFuture<Long> asked = new CompletableFuture<>();
        synchronized (this) {
            Known before = known.get(id);
            if (before != null
                    && !before.ttl().isCompletedExceptionally()
                    && System.nanoTime() - before.nanos() < KNOWN_NANOS) {
                return before.ttl();
            }
            known.put(id, new Known(asked, System.nanoTime()));
            waiting.add(() -> ask(id, asked));
        }
        askNext(0);
        return asked;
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
        source.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request, Link.ANSWER_TIMEOUT)
                .whenComplete((answer, failure) -> {
                    // A lease that has ended has no TTL, so it gets 1 s. A later revision deletes its keys.
                    if (failure == null) {
                        asked.complete(Math.max(1, answer.getGrantedTTL()));
                    } else if (SourceClient.isSiteRefusal(failure)) {
                        asked.complete(1L); // a site that has yielded refuses the call if the lease has ended
                    } else {
                        asked.completeExceptionally(failure);
                    }
                    askNext(1);
                });
    }
}
