package io.lockstep.client.internal.conflict;

import com.google.protobuf.ByteString;
import io.lockstep.client.Conflict;
import io.lockstep.client.KeyRange;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.share.Version;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The calls for the conflicts of one keyspace. They add and remove its prefix, and complete on the event loop. */
public record ConflictCalls(RpcCaller caller, KeyspaceBackend backend) {
    /** Appended to a key, this gives the next possible key. */
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private static final int RESOLVED_AT_ONCE = 64;

    /** The conflicts that have appeared or changed, and the cursor from which to continue. */
    record ConflictUpdates(List<Conflict> conflicts, ByteString cursor) {}

    /** Reads all conflicts of the range, page by page. */
    public CompletableFuture<List<Conflict>> list(KeyRange range) {
        List<Conflict> found = new ArrayList<>();
        return Futures.map(
                eachPage(range, 0, page -> CompletableFuture.completedFuture(found.addAll(page))),
                end -> List.copyOf(found));
    }

    /** Handles one page before the next is read. */
    private interface PageWork extends Function<List<Conflict>, CompletableFuture<?>> {}

    private CompletableFuture<Boolean> eachPage(KeyRange range, int limit, PageWork work) {
        KeyRange stored = backend.prefix().addTo(range);
        CompletableFuture<Boolean> all = new CompletableFuture<>();
        ConflictsRequest first = ConflictsRequest.newBuilder()
                .setKey(stored.key())
                .setRangeEnd(stored.end())
                .setLimit(limit)
                .build();
        readFrom(first, work, all);
        return all;
    }

    private void readFrom(ConflictsRequest request, PageWork work, CompletableFuture<Boolean> all) {
        var call = caller.read(SharesGrpc.getConflictsMethod(), request);
        Futures.cancelling(call, all);
        call.thenCompose(page -> work.apply(shown(page.getConflictsList())).thenApply(done -> page))
                .thenAccept(page -> {
                    backend.observeRevision(page.getHeader().getRevision());
                    if (page.getMore()) {
                        ByteString last =
                                page.getConflicts(page.getConflictsCount() - 1).getKey();
                        readFrom(request.toBuilder().setKey(last.concat(ZERO)).build(), work, all);
                    } else {
                        all.complete(true);
                    }
                })
                .exceptionally(failure -> {
                    all.completeExceptionally(Futures.cause(failure));
                    return null;
                });
    }

    public CompletableFuture<Optional<Conflict>> find(ByteString key) {
        return Futures.map(list(KeyRange.single(key)), found -> found.stream().findFirst());
    }

    /** @param wait how long the member may hold the call if there is nothing new */
    CompletableFuture<ConflictUpdates> next(KeyRange range, ByteString cursor, Duration wait) {
        KeyRange stored = backend.prefix().addTo(range);
        NextConflictsRequest request = NextConflictsRequest.newBuilder()
                .setKey(stored.key())
                .setRangeEnd(stored.end())
                .setCursor(cursor)
                .setWaitMillis(wait.toMillis())
                .build();
        // The first attempt of a read gets only half of the timeout, and that half must cover the wait.
        RpcCaller longPoll = caller.withTimeout(caller.timeout().plus(wait.multipliedBy(2)));
        return Futures.map(longPoll.read(SharesGrpc.getNextConflictsMethod(), request), response -> {
            backend.observeRevision(response.getHeader().getRevision());
            return new ConflictUpdates(shown(response.getConflictsList()), response.getCursor());
        });
    }

    /**
     * Replaces the versions of the conflict, and completes with false if the key has other versions by now.
     *
     * @param value null for a deletion
     */
    public CompletableFuture<Boolean> resolve(Conflict conflict, @Nullable ByteString value) {
        ResolveRequest.Builder request = ResolveRequest.newBuilder()
                .setKey(backend.prefix().addTo(conflict.keyBytes()))
                .setDelete(value == null)
                .setValue(value == null ? ByteString.EMPTY : value);
        for (Conflict.Version version : conflict.versions()) {
            request.addReplacesBuilder().setOrigin(version.origin()).setNumber(version.number());
        }
        return Futures.map(ResolveRequestSender.send(caller, request.build()), response -> {
            backend.observeRevision(response.getHeader().getRevision());
            return response.getSucceeded();
        });
    }

    /** Resolves each conflict of the range with its newest version that matches, and completes with their number. */
    public CompletableFuture<Long> resolveAll(KeyRange range, Predicate<Conflict.Version> keeps) {
        AtomicLong resolved = new AtomicLong();
        Function<Conflict, CompletableFuture<?>> one = conflict -> conflict.versions().stream()
                .filter(keeps)
                .findFirst()
                .map(kept -> resolve(conflict, kept.deleted() ? null : kept.valueBytes()))
                .orElse(CompletableFuture.completedFuture(false))
                .thenAccept(done -> resolved.addAndGet(done ? 1 : 0));
        return Futures.map(
                eachPage(
                        range,
                        RESOLVED_AT_ONCE,
                        page -> CompletableFuture.allOf(page.stream().map(one).toArray(CompletableFuture<?>[]::new))),
                end -> resolved.get());
    }

    private List<Conflict> shown(List<io.lockstep.proto.share.Conflict> stored) {
        return stored.stream()
                .map(conflict -> new Conflict(
                        backend.prefix().removeFrom(conflict.getKey()),
                        conflict.getVersionsList().stream()
                                .map(ConflictCalls::shown)
                                .toList()))
                .toList();
    }

    private static Conflict.Version shown(Version stored) {
        return new Conflict.Version(
                stored.getSite(),
                Instant.EPOCH.plus(stored.getClockMicros(), ChronoUnit.MICROS),
                stored.getDeleted(),
                stored.getValue(),
                stored.getOrigin(),
                stored.getNumber());
    }
}
