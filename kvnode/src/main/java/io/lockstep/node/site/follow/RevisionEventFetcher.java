package io.lockstep.node.site.follow;

import io.grpc.Status;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.node.site.source.SiteMemory;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.site.source.SourceWatch;
import io.lockstep.proto.log.Follow;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Fetches the events of one revision of the source. */
final class RevisionEventFetcher implements SourceWatch.Listener {
    /**
     * How long to wait before requesting a progress notification. A revision may have no events if the source skipped
     * it, for example in a restore.
     */
    private static final long PROGRESS_REQUEST_SECONDS = 5;

    /** The maximum size of the revision's events, which must fit into one command. */
    static final int MAX_BYTES = 8 << 20;

    private static final WatchToCommandPipeline.Limits LIMITS =
            new WatchToCommandPipeline.Limits(1, MAX_BYTES, MAX_BYTES, SiteMemory.OF_PROCESS.revisionBytes());

    private final long revision;
    private final WatchToCommandPipeline pipeline;
    private final CompletableFuture<Optional<List<Event>>> changes = new CompletableFuture<>();

    private RevisionEventFetcher(long revision) {
        this.revision = revision;
        this.pipeline = new WatchToCommandPipeline(LIMITS, 0, revision - 1);
    }

    /**
     * @return empty if the events exceed the {@link #LIMITS}, or if the source's history starts right after them. Fails
     *     with OUT_OF_RANGE if the source has compacted more
     */
    static CompletableFuture<Optional<List<Event>>> at(long revision, SourceClient source) {
        RevisionEventFetcher question = new RevisionEventFetcher(revision);
        SourceWatch watch = source.watch(WatchReplication.allFrom(revision), question);
        CompletableFuture.delayedExecutor(PROGRESS_REQUEST_SECONDS, TimeUnit.SECONDS)
                .execute(watch::askProgress);
        return question.changes.whenComplete((found, failure) -> watch.close());
    }

    @Override
    public void onResponse(SourceWatch watch, WatchResponse response) {
        if (!response.getCreated()
                && !response.getCanceled()
                && response.getEventsCount() == 0
                && !response.getFragment()) {
            changes.complete(Optional.of(List.of())); // a progress notification: the revision has no events
        }
        pipeline.onResponse(response);
        for (Follow first : pipeline.takeCommands()) {
            changes.complete(Optional.of(first.getEventsList()));
        }
        pipeline.end().ifPresent(this::end);
        watch.next();
    }

    private void end(WatchToCommandPipeline.End end) {
        if (end.equals(new WatchToCommandPipeline.End.TooFarBehind(revision + 1))) {
            changes.complete(Optional.empty()); // the source copied this revision, or can't send its events
        } else if (end instanceof WatchToCommandPipeline.End.TooFarBehind) {
            changes.completeExceptionally(Status.OUT_OF_RANGE.asRuntimeException());
        } else if (end instanceof WatchToCommandPipeline.End.OutOfOrder) {
            changes.complete(Optional.of(List.of()));
        } else if (end instanceof WatchToCommandPipeline.End.TooLarge) {
            changes.complete(Optional.empty());
        } else if (end instanceof WatchToCommandPipeline.End.Interrupted interrupted) {
            changes.completeExceptionally(new FollowException(interrupted.reason()));
        }
    }

    @Override
    public void onEnd(Status status) {
        if (SourceClient.isTooLarge(status.asRuntimeException())) {
            changes.complete(Optional.empty());
        } else {
            changes.completeExceptionally(status.asRuntimeException());
        }
    }
}
