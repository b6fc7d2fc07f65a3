package io.lockstep.node.site.follow;

import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.site.source.SourceWatch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds the source's compact revision. The source reports it when it refuses a watch that starts before that revision.
 * If an etcd accepted the watch instead, it would read all later history, which is expensive. So a read of one key
 * first checks that the watch will be refused.
 */
final class CompactRevisionProbe implements SourceWatch.Listener {
    private final CompletableFuture<Long> revision = new CompletableFuture<>();

    private CompactRevisionProbe() {}

    /**
     * @param known the highest compact revision known so far
     * @return the source's compact revision; {@code known} if that is higher, or if the source does not answer
     */
    static CompletableFuture<Long> of(SourceClient source, long known) {
        long oldest = Math.max(1, known);
        RangeRequest past = RangeRequest.newBuilder()
                .setKey(SourceClient.FIRST_KEY)
                .setRevision(oldest)
                .build();
        return source.call(KVGrpc.getRangeMethod(), past, SourceClient.RESPONSE_TIMEOUT)
                .thenApply(readable -> known)
                .exceptionallyCompose(failure -> SourceClient.codeOf(failure) == Status.Code.OUT_OF_RANGE
                        ? watch(source, oldest, known)
                        : CompletableFuture.completedFuture(known));
    }

    private static CompletableFuture<Long> watch(SourceClient source, long from, long known) {
        CompactRevisionProbe question = new CompactRevisionProbe();
        SourceWatch watch = source.watch(
                WatchCreateRequest.newBuilder()
                        .setKey(SourceClient.FIRST_KEY)
                        .setStartRevision(from)
                        .build(),
                question);
        return question.revision
                .completeOnTimeout(known, SourceClient.RESPONSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .thenApply(found -> Math.max(found, known))
                .whenComplete((found, failure) -> watch.close());
    }

    @Override
    public void onResponse(SourceWatch watch, WatchResponse response) {
        if (response.getCanceled()) {
            revision.complete(response.getCompactRevision());
        } else {
            watch.next();
        }
    }

    @Override
    public void onEnd(Status status) {
        revision.complete(0L);
    }
}
