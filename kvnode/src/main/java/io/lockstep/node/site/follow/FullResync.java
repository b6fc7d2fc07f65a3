package io.lockstep.node.site.follow;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.rules.SourceHistoryRules;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.site.source.SourceHeadRevision;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.range.KeyspacePaginator;
import io.lockstep.proto.site.SiteRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resynchronises this site by a full copy of the source at one revision. This is needed when it can't follow change by
 * change, for example because the source has compacted history that this site lacks.
 *
 * <p>Both sites list their keys without values, in the same order. A key with the same modRevision on both is skipped.
 * Other keys are fetched, or deleted if the source lacks them. If an operator has forced the copy, this site's keys may
 * come from another store. Then equal revisions prove nothing, and all keys are fetched.
 *
 * <p>The source may compact the copied revision before the copy is complete. So a watch collects the source's changes
 * from the start. After such a compaction the copy stores those changes, which brings the keys copied so far to a newer
 * revision. It then copies the remaining keys at that revision. It starts over only if the watch has failed.
 *
 * <p>The copy runs on its own thread and blocks. An interrupt stops it.
 */
final class FullResync {
    private static final Logger LOG = LoggerFactory.getLogger(FullResync.class);
    private static final int UNDONE_AT_ONCE = 10_000;
    private static final int MAX_STARTS = 3;
    /**
     * How often the copy waits for its requests and records its progress. A compaction loses at most this much work.
     */
    private static final long CHECKPOINT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private final ReplicationContext context;
    private final ResyncKeyTransfer transfer;
    private final SourceKeyReader reader;
    /** This site's revision before the copy. */
    private final long ownRevision;
    /** Whether this site's keys may have come from another store, so that equal revisions do not prove equal values. */
    private final boolean fetchesAll;

    /** The copy's progress: all keys before this one already match the source at the copied revision. */
    private ByteString copiedUpTo = SourceClient.FIRST_KEY;

    /** Whether both sites had a key in common before the copy. That is evidence of a common history. */
    private boolean isConfirmed;

    private @Nullable ResyncWatchBuffer watch;

    FullResync(ReplicationContext context) {
        this.context = context;
        this.reader = new SourceKeyReader(context.source());
        this.transfer = new ResyncKeyTransfer(context);
        this.ownRevision = context.local().revision();
        this.fetchesAll = context.record().getCopyFirst()
                && (context.record().getCopiedRevision() > 0 || context.local().keyCount() > 0);
    }

    /** @throws RuntimeException if the copy fails; {@link FollowException#describe} turns it into a message */
    void run() throws InterruptedException {
        int compactions = 0;
        while (true) {
            SourceHeadRevision head = BlockingWait.await(context.local().verify(context.source()));
            requireNewer(head);
            LOG.info("copying the keys of {} at revision {}", context.source().endpointUrl(), head.revision());
            try {
                LOG.info("copied revision {} of the source", copyFrom(head.revision()));
                return;
            } catch (RuntimeException failed) {
                Status.Code code = SourceClient.codeOf(failed);
                if (code == Status.Code.OUT_OF_RANGE) {
                    LOG.info("the source has compacted revision {} while it was copied", head.revision());
                    if (++compactions == MAX_STARTS) {
                        throw new FollowException(
                                "the copy keeps restarting, because the source compacts its history before this site has"
                                        + " received the changes: make the source keep more history");
                    }
                } else {
                    throw failed;
                }
            }
        }
    }

    /**
     * Returns the watch for changes after the copied revision, or null until {@link #run} has succeeded. The caller
     * closes it.
     */
    @Nullable
    ResyncWatchBuffer watch() {
        return watch;
    }

    private void requireNewer(SourceHeadRevision head) {
        if (head.revision() == ownRevision && !context.record().getCopyFirst()) {
            throw FollowException.recheckSource(); // there is nothing to copy yet
        }
        if (head.revision() <= context.local().revision()) {
            throw new FollowException("the source is at revision " + head.revision() + ", and this site already at "
                    + context.local().revision() + ": revisions can't go back, so start this site again with empty data"
                    + " directories");
        }
    }

    /** Returns the revision at which the copy has ended. */
    private long copyFrom(long first) throws InterruptedException {
        CompletableFuture<Optional<List<Event>>> changes = RevisionEventFetcher.at(first, context.source());
        ResyncWatchBuffer resyncBuffer = ResyncWatchBuffer.begin(context.source(), first + 1);
        try {
            long revision = first;
            copiedUpTo = SourceClient.FIRST_KEY;
            transfer.begin(revision);
            while (!completeAt(revision, changes, resyncBuffer)) {
                List<Follow> newer = resyncBuffer.takeRevisions(SourceClient.RESPONSE_TIMEOUT);
                if (newer.isEmpty()) {
                    throw Status.OUT_OF_RANGE.asRuntimeException();
                }
                revision += newer.size();
                transfer.begin(revision);
                transfer.apply(newer.stream()
                        .flatMap(each -> each.getEventsList().stream())
                        .toList());
                changes.cancel(false);
                changes = CompletableFuture.completedFuture(Optional.of(newer.get(newer.size() - 1))
                        .filter(last -> last.getSerializedSize() <= RevisionEventFetcher.MAX_BYTES)
                        .map(Follow::getEventsList));
            }
            watch = resyncBuffer;
            return revision;
        } finally {
            changes.cancel(false);
            if (watch == null) {
                resyncBuffer.close();
            }
        }
    }

    /** Completes the copy at this revision. Returns false if the copy must first advance to a newer revision. */
    private boolean completeAt(
            long revision, CompletableFuture<Optional<List<Event>>> changes, ResyncWatchBuffer resyncBuffer)
            throws InterruptedException {
        try {
            if (!copyRest(revision, resyncBuffer)) {
                return false;
            }
            Optional<List<Event>> events = BlockingWait.await(changes);
            requireSameHistory();
            if (events.isPresent()) {
                transfer.complete(events.get());
            } else {
                transfer.completeLargeRevision();
            }
            return true;
        } catch (RuntimeException failed) {
            if (SourceClient.codeOf(failed) != Status.Code.OUT_OF_RANGE) {
                throw failed;
            }
            return false;
        }
    }

    /**
     * Copies the keys from {@link #copiedUpTo} on. Returns false if it has stopped early to empty the watch's buffer.
     */
    private boolean copyRest(long revision, ResyncWatchBuffer resyncBuffer) throws InterruptedException {
        LocalKeyIterator localKeys = new LocalKeyIterator(context.local(), copiedUpTo);
        KeyspacePaginator paginator = new KeyspacePaginator(copiedUpTo);
        long checkpointNanos = System.nanoTime();
        for (boolean isFirstPage = true; !paginator.isComplete(); isFirstPage = false) {
            List<KeyValue> page = reader.list(paginator, revision);
            for (KeyValue key : page) {
                compare(key, localKeys);
                if (System.nanoTime() - checkpointNanos > CHECKPOINT_NANOS) {
                    checkpoint(key);
                    checkpointNanos = System.nanoTime();
                    if (resyncBuffer.isFilling()) {
                        return false;
                    }
                }
            }
            if (isFirstPage && !page.isEmpty()) {
                checkpoint(page.get(page.size() - 1)); // record progress in case the source compacts soon
            }
        }
        deleteUpTo(null, localKeys);
        transfer.finish();
        return true;
    }

    private void checkpoint(KeyValue last) throws InterruptedException {
        transfer.finish();
        copiedUpTo = SourceClient.keyAfter(last.getKey());
    }

    private void compare(KeyValue theirs, LocalKeyIterator localKeys) throws InterruptedException {
        deleteUpTo(theirs.getKey(), localKeys);
        KeyValue ours = localKeys.peek();
        long revision = 0;
        long created = 0;
        if (ours != null && ours.getKey().equals(theirs.getKey())) {
            revision = ours.getModRevision();
            created = ours.getCreateRevision();
            localKeys.remove();
        }
        if (theirs.getCreateRevision() <= ownRevision && !context.record().getCopyFirst()) {
            // Check for diverged histories: this site must have every change of the key up to its own revision.
            if (created != theirs.getCreateRevision()
                    || (theirs.getModRevision() <= ownRevision && revision != theirs.getModRevision())) {
                throw distrust("the source has a key of revision " + theirs.getCreateRevision()
                        + " that this site never received");
            }
            isConfirmed = true;
        }
        if (revision == theirs.getModRevision() && !fetchesAll) {
            transfer.skip();
        } else {
            transfer.fetch(theirs.getKey());
        }
    }

    /** Deletes this site's keys before {@code end}, which the source does not have. Null deletes all remaining keys. */
    private void deleteUpTo(@Nullable ByteString end, LocalKeyIterator localKeys) throws InterruptedException {
        KeyValue ours = localKeys.peek();
        while (ours != null && (end == null || ORDER.compare(ours.getKey(), end) < 0)) {
            transfer.delete(ours.getKey());
            localKeys.remove();
            ours = localKeys.peek();
        }
    }

    /**
     * Checks that the source has not been replaced by another store during the copy. Without timelines, the only
     * evidence of a common history is a key that both sites have. This check keeps a source that has lost its data from
     * emptying its standby.
     */
    private void requireSameHistory() throws InterruptedException {
        BlockingWait.await(context.local().verify(context.source()));
        boolean isProven = context.timeline() != 0 || context.record().getCopyFirst();
        if (!isProven && !isConfirmed && context.local().keyCount() > 0) {
            throw distrust(
                    "the source has none of this site's keys, and has compacted the history that could explain why");
        }
    }

    private FollowException distrust(String why) throws InterruptedException {
        transfer.abandon();
        undo();
        SetSite change = SourceHistoryRules.distrust(context.local().site());
        if (!change.equals(SiteState.NO_CHANGE)) {
            BlockingWait.await(context.propose(Command.newBuilder().setSetSite(change)));
        }
        return new FollowException(why);
    }

    private void undo() throws InterruptedException {
        SiteRecord now = context.record();
        do {
            now = context.place(Place.newBuilder().setUndoChanges(UNDONE_AT_ONCE));
        } while (now.getCopiedRevision() != 0);
    }
}
