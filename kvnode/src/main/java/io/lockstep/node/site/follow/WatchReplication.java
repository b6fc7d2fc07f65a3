package io.lockstep.node.site.follow;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.source.SiteMemory;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.site.source.SourceHeadRevision;
import io.lockstep.node.site.source.SourceWatch;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.SourceLease;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Watches the source for changes after this site's newest revision, and proposes the commands that {@link WatchToCommandPipeline}
 * builds from them.
 */
final class WatchReplication implements ReplicationAttempt, SourceWatch.Listener {
    private static final WatchToCommandPipeline.Limits LIMITS = new WatchToCommandPipeline.Limits(
            500,
            SiteMemory.OF_PROCESS.bufferBytes() / 4,
            RevisionEventFetcher.MAX_BYTES,
            SiteMemory.OF_PROCESS.revisionBytes());

    private final ReplicationContext context;
    private final Executor thread;
    private final WatchToCommandPipeline pipeline;
    private final long firstRevision;

    /** The watch that was opened while the source was copied; null if there was none, or it can't be continued. */
    private @Nullable ResyncWatchBuffer resyncBuffer;

    private final boolean mayCopy;

    private @Nullable SourceWatch watch;
    /** The timeline that the source was on when this site checked the source's history. */
    private long sourceTimeline;

    /**
     * Whether the timeline ids in watch responses can be checked. That is impossible behind a proxy that forwards only
     * etcd's services.
     */
    private boolean namesTimelines;

    /** Whether the source has accepted the watch. */
    private boolean accepted;

    /** Whether the next response of the watch has been requested from the source. */
    private boolean awaitsResponse = true;

    private long movedNanos = System.nanoTime();
    private long movedBytes;

    /**
     * Completes once all commands so far are proposed. Chaining on this future keeps the commands in order while each
     * waits for the TTLs of its leases.
     */
    private CompletableFuture<?> order = CompletableFuture.completedFuture(null);

    /** The source's revision up to which this site has the rows of shared prefixes, once the last request is done. */
    private CompletableFuture<Long> inherited = CompletableFuture.completedFuture(0L);

    /** The source's auth revision for which the users were last requested; 0 before the first request. */
    private long authRevision;

    private @Nullable FollowException failure;
    private boolean stopped;

    /**
     * @param thread the thread that owns this object's state
     * @param resyncBuffer the watch that ran during a copy; this attempt continues and closes it
     * @param mayCopy whether to end with {@link WatchToCommandPipeline.End.TooMany} if too much of an etcd's history is missing
     */
    WatchReplication(
            ReplicationContext context, Executor thread, @Nullable ResyncWatchBuffer resyncBuffer, boolean mayCopy) {
        this.context = context;
        this.thread = thread;
        this.resyncBuffer = resyncBuffer;
        this.mayCopy = mayCopy;
        this.firstRevision = context.local().revision();
        this.pipeline = new WatchToCommandPipeline(LIMITS, context.record().getEpoch(), firstRevision);
        context.local().verify(context.source()).whenCompleteAsync(this::begin, thread);
    }

    private void begin(@Nullable SourceHeadRevision head, @Nullable Throwable failed) {
        if (stopped) {
            return;
        }
        if (head == null) {
            FollowException refusal = FollowException.of(Objects.requireNonNull(failed));
            if (refusal.isRecheck()) {
                recheckSource();
            } else {
                interrupt(FollowException.describe(refusal));
            }
            return;
        }
        sourceTimeline = head.timeline();
        namesTimelines = !head.etcd();
        watch = resyncBuffer == null ? null : resyncBuffer.continueFor(this, firstRevision + 1);
        if (watch != null) {
            accepted = true;
            return;
        }
        resyncBuffer = null;
        if (isTooLong(head, context.local().keysPerRevision())) {
            pipeline.endFor(new WatchToCommandPipeline.End.TooMany(head.revision() - firstRevision));
            return;
        }
        watch = context.source().watch(allFrom(firstRevision + 1), this);
    }

    private boolean isTooLong(SourceHeadRevision head, double keysEach) {
        return mayCopy
                && head.etcd()
                && !new EtcdCatchUpEstimate(context.local().revision(), head.revision(), keysEach).isShort();
    }

    private void recheckSource() {
        pipeline.endFor(new WatchToCommandPipeline.End.RecheckSource());
    }

    void interrupt(String reason) {
        pipeline.endFor(new WatchToCommandPipeline.End.Interrupted(reason));
    }

    static WatchCreateRequest allFrom(long revision) {
        ByteString all = SourceClient.FIRST_KEY;
        return WatchCreateRequest.newBuilder()
                .setKey(all)
                .setRangeEnd(all)
                .setStartRevision(revision)
                .setFragment(true)
                .setWithTimeline(true)
                .setWithStamps(true)
                .build();
    }

    @Override
    public void onResponse(SourceWatch from, WatchResponse response) {
        thread.execute(() -> {
            if (!stopped) {
                accepted |= !response.getCanceled();
                awaitsResponse = false;
                movedNanos = System.nanoTime();
                if (namesTimelines && !isOfKnownHistory(response)) {
                    recheckSource();
                }
                protectLikeTheSource(response);
                pipeline.onResponse(response);
                proceed();
            }
        });
    }

    /** Holds back the response's changes until this site has the users that the source had when it made them. */
    private void protectLikeTheSource(WatchResponse response) {
        SiteRecord record = context.record();
        if (response.getAuthRevision() != 0
                && !record.getSource().getProtection().getUsers()) {
            recheckSource();
            return;
        }
        // A source that reports no auth revision may have changed its users at any time.
        boolean isKnown = response.hasAuthRevision() && response.getAuthRevision() == authRevision;
        if (!isKnown && context.local().site().getCopiesUsers()) {
            authRevision = response.getAuthRevision();
            order = CompletableFuture.allOf(order, context.local().copyUsers(context.source()));
        }
    }

    private boolean isOfKnownHistory(WatchResponse response) {
        long newestMark = context.termIdOf(Long.MAX_VALUE);
        return response.getTimeline() == sourceTimeline && (newestMark == 0 || response.getMark() == newestMark);
    }

    @Override
    public void onEnd(Status status) {
        Throwable failed = status.asRuntimeException();
        thread.execute(() -> pipeline.endFor(
                SourceClient.isTooLarge(failed)
                        ? new WatchToCommandPipeline.End.TooLarge(pipeline.last() + 1)
                        : new WatchToCommandPipeline.End.Interrupted(FollowException.describe(failed))));
    }

    private void proceed() {
        if (stopped) {
            return;
        }
        pipeline.takeCommands().forEach(this::propose);
        if (!awaitsResponse && watch != null && pipeline.wantsMore()) {
            awaitsResponse = true;
            if (resyncBuffer == null) {
                watch.next();
            } else {
                resyncBuffer.next();
            }
        }
    }

    private void propose(Follow command) {
        CompletableFuture<List<SourceLease>> leases =
                context.leases().ofChanges(command.getEventsList(), context.local());
        CompletableFuture<CompletableFuture<?>> proposed = afterRows(command)
                .thenCombine(
                        leases,
                        (before, known) -> context.propose(Command.newBuilder()
                                .setFollow(command.toBuilder()
                                        .setTimeline(context.timeline())
                                        .setMark(context.termIdOf(command.getPreviousRevision() + 1))
                                        .addAllLeases(known))));
        order = proposed;
        proposed.thenCompose(outcome -> outcome).whenCompleteAsync((result, failed) -> onOutcome(failed), thread);
    }

    /** Completes once the earlier commands are proposed, and the rows of this one's shared keys are stored. */
    private CompletableFuture<?> afterRows(Follow command) {
        if (command.getEventsList().stream()
                .noneMatch(event -> context.local().isShared(event.getKv().getKey()))) {
            return order;
        }
        inherited = inherited.thenCompose(revision -> revision > command.getPreviousRevision()
                ? CompletableFuture.completedFuture(revision)
                : context.local().inherit(context.source()));
        return CompletableFuture.allOf(order, inherited);
    }

    private void onOutcome(@Nullable Throwable failed) {
        if (failed != null && ReplicationContext.isTooBusy(failed)) {
            pipeline.onRefusal(); // the command is proposed again on a later tick
            return;
        }
        pipeline.onOutcome(failed == null);
        if (failed != null && failure == null && !isConsequence(failed)) {
            failure = FollowException.of(failed);
        }
        proceed();
    }

    /**
     * Whether the command failed only because an earlier one was lost, or because another member proposed the same
     * revision.
     */
    private static boolean isConsequence(Throwable failed) {
        return KvException.causeOf(failed) instanceof KvException known && known.error() == KvError.NOT_NEXT_REVISION;
    }

    @Override
    public void onTick(long nowNanos) {
        pipeline.proposeAgain();
        proceed();
        SourceWatch watched = watch;
        if (watched == null || pipeline.end().isPresent()) {
            return;
        }
        SourceClient.Heard heard = context.source().heard();
        boolean isBehind = heard != null && heard.head().revision() > pipeline.last();
        if (!awaitsResponse || !isBehind || watched.receivedBytes() != movedBytes) {
            movedBytes = watched.receivedBytes();
            movedNanos = nowNanos;
        } else if (context.silence().expires(pipeline.last(), nowNanos - movedNanos)) {
            if (heard != null && isTooLong(heard.head(), 0)) {
                // The etcd may be silent because it is still reading its history. A new watch would make it start over,
                // so copy the keys instead.
                pipeline.endFor(
                        new WatchToCommandPipeline.End.TooMany(heard.head().revision() - pipeline.last()));
            }
            interrupt("a member of the source sends nothing, although there are newer revisions");
            watched.leave();
        }
    }

    @Override
    public void stop() {
        stopped = true;
        if (resyncBuffer != null) {
            resyncBuffer.close();
        }
        SourceWatch watched = watch;
        if (watched != null) {
            if (pipeline.end()
                    .filter(WatchToCommandPipeline.End.OutOfOrder.class::isInstance)
                    .isPresent()) {
                watched.leave(); // another member may have the skipped revisions
            } else {
                watched.close();
            }
        }
    }

    @Override
    public boolean isOver() {
        return stopped || pipeline.isOver();
    }

    /** Whether the source is being watched, and this site has made progress or is up to date. */
    boolean isConnected() {
        SourceClient.Heard heard = context.source().heard();
        return watch != null
                && accepted
                && pipeline.end().isEmpty()
                && (hasMoved() || (heard != null && heard.head().revision() <= firstRevision));
    }

    /** Whether this site's revision has advanced since the attempt began. */
    boolean hasMoved() {
        return context.local().revision() > firstRevision;
    }

    /** Returns why the watch can't continue. Empty if it can, or if a command failed: see {@link #failure}. */
    Optional<WatchToCommandPipeline.End> end() {
        return pipeline.end();
    }

    /**
     * Returns why a command failed, or null. Refusals for overload or for an out-of-order revision don't count.
     */
    @Nullable
    FollowException failure() {
        return failure;
    }
}
