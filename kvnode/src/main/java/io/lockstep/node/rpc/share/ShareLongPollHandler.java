package io.lockstep.node.rpc.share;

import io.lockstep.api.AlarmType;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.rpc.kv.SharedPrefixMatcher;
import io.lockstep.node.rpc.response.SizedResponse;
import io.lockstep.node.site.share.SharedPrefixWaiters;
import io.lockstep.node.site.share.SharedPrefixWaiters.Kind;
import io.lockstep.node.state.share.SharedPrefixLookup;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.NextConflictsResponse;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.PullResponse;
import io.lockstep.proto.share.Share;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Serves the two long polls: a peer's pull of changed rows, and a listener's request for new conflicts.
 *
 * <p>The first read is linearizable, so even an empty response reflects every write that was acknowledged before the
 * request arrived. If it finds nothing new, the call waits until the record of a prefix changes, and reads again. Each
 * read checks the caller's permissions again.
 */
final class ShareLongPollHandler {
    /** The longest wait. A call also waits for at most half of its time, so that its response is not late. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(3);

    /**
     * A listener that woke up and found nothing pauses this long. Otherwise each write to a prefix with open conflicts
     * would cost a read for every listener.
     */
    private static final long LISTENER_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * The result of reading one view for a call.
     *
     * @param mayHaveUpdates tests by the records of a newer view whether another read may find something
     */
    private record ViewResult<R>(R response, boolean hasUpdates, Predicate<List<Share>> mayHaveUpdates)
            implements SizedResponse {
        @Override
        public int sizeBytes() {
            return SizedResponse.sizeOf(response);
        }
    }

    private final SharedPrefixWaiters waiters;
    private final ReadExecutor reads;

    ShareLongPollHandler(SharedPrefixWaiters waiters, ReadExecutor reads) {
        this.waiters = waiters;
        this.reads = reads;
    }

    CompletableFuture<PullResponse> page(PullRequest request, RpcCall call) {
        return new Poll<PullResponse>(Kind.PULL, call, request.getWaitMillis(), (view, header) -> {
                    SiteRefusal.requireLeading(view.site());
                    Page.Builder page = view.shared(rows -> rows.page(request)).toBuilder()
                            .setFull(view.alarms().stream().anyMatch(alarm -> alarm.getAlarm() == AlarmType.NOSPACE));
                    PullResponse response = PullResponse.newBuilder()
                            .setHeader(header)
                            .setPage(page)
                            .build();
                    Optional<Share> seen = SharedPrefixLookup.find(view.shares(), request.getPrefix());
                    return new ViewResult<>(
                            response,
                            view.shared(rows -> rows.hasChanges(request)),
                            shares -> !SharedPrefixLookup.find(shares, request.getPrefix())
                                    .equals(seen));
                })
                .start();
    }

    CompletableFuture<NextConflictsResponse> conflicts(NextConflictsRequest request, RpcCall call) {
        return new Poll<NextConflictsResponse>(Kind.CONFLICTS, call, request.getWaitMillis(), (view, header) -> {
                    NextConflictsResponse response = view.shared(rows -> rows.nextConflicts(request)).toBuilder()
                            .setHeader(header)
                            .build();
                    List<Share> seen = view.shares();
                    return new ViewResult<>(
                            response,
                            response.getConflictsCount() > 0,
                            shares -> shares.stream().anyMatch(share -> mayHaveNewConflicts(share, seen, request)));
                })
                .start();
    }

    private static boolean mayHaveNewConflicts(Share share, List<Share> seen, NextConflictsRequest request) {
        return share.getConflicts() > 0
                && SharedPrefixMatcher.overlaps(share.getPrefix(), request.getKey(), request.getRangeEnd())
                && SharedPrefixLookup.find(seen, share.getPrefix())
                        .filter(old -> old.getOrigin() == share.getOrigin() && old.getSequence() == share.getSequence())
                        .isEmpty();
    }

    /** One call, which alternates between reading and waiting until it finds an update or times out. */
    private final class Poll<R> {
        private final Kind kind;
        private final RpcCall call;
        private final long endNanos;
        private final ReadExecutor.Body<ViewResult<R>> body;

        Poll(Kind kind, RpcCall call, long waitMillis, ReadExecutor.Body<ViewResult<R>> body) {
            this.kind = kind;
            this.call = call;
            this.endNanos = System.nanoTime()
                    + Math.min(TimeUnit.MILLISECONDS.toNanos(waitMillis), call.maxQueueWaitNanos(MAX_WAIT));
            this.body = body;
        }

        CompletableFuture<R> start() {
            return reads.ofKeys(call, body).thenCompose(viewResult -> after(viewResult, 0));
        }

        private CompletableFuture<R> after(ViewResult<R> viewResult, long pauseNanos) {
            long nowNanos = System.nanoTime();
            if (viewResult.hasUpdates() || nowNanos - endNanos >= 0) {
                return CompletableFuture.completedFuture(viewResult.response());
            }
            return await(shares -> pauseNanos == 0, nowNanos + Math.min(pauseNanos, endNanos - nowNanos))
                    .thenCompose(paused -> reads.repeatAfter(await(viewResult.mayHaveUpdates(), endNanos), call, body))
                    .thenCompose(next -> after(next, kind == Kind.CONFLICTS ? LISTENER_PAUSE_NANOS : 0));
        }

        private CompletableFuture<Void> await(Predicate<List<Share>> until, long untilNanos) {
            long heldBytes = Objects.requireNonNull(call.request()).getSerializedSize();
            return waiters.await(new SharedPrefixWaiters.Wait(kind, until, heldBytes, untilNanos), call.clientId());
        }
    }
}
