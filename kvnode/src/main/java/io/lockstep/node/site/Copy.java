package io.lockstep.node.site;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.range.RangeEnds;
import io.lockstep.proto.site.SiteRecord;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this site a copy of the source at one revision. This is needed when it can't follow change by change, for
 * example because the source has compacted history that this site lacks.
 *
 * <p>Both sites list their keys without values, in the same order. A key with the same modRevision on both is skipped.
 * Other keys are fetched, or deleted if the source lacks them. If an operator ordered a copy regardless of this site's
 * content, equal revisions prove nothing, and all keys are fetched.
 *
 * <p>If the source compacts the copied revision meanwhile, the comparison restarts at a newer revision.
 *
 * <p>The copy runs on its own thread and blocks. An interrupt stops it.
 */
final class Copy {
    private static final Logger LOG = LoggerFactory.getLogger(Copy.class);
    private static final int PAGE_KEYS = 5_000;
    private static final int UNDONE_AT_ONCE = 10_000;
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private final Link link;
    private final KeyTransfer transfer;
    private final long ownKeys;
    /** Whether keys here may have come from another store, so that equal revisions mean nothing. */
    private final boolean fetchesAll;

    private long deletedKeys;
    private @Nullable EarlyWatch watch;

    Copy(Link link) {
        this.link = link;
        this.transfer = new KeyTransfer(link);
        this.ownKeys = link.here().keyCount();
        this.fetchesAll = link.record().getCopyFirst() && ownKeys > 0;
    }

    /** @throws RuntimeException if the copy fails; {@link Link#describe} turns it into a message */
    void run() throws InterruptedException {
        while (true) {
            Newest newest = Waiting.on(link.source().newest(Waiting.TIMEOUT));
            link.requireSame(newest.clusterId());
            requireNewer(newest);
            LOG.info("copying the keys of {} at revision {}", link.source().endpointUrl(), newest.revision());
            try {
                copyAt(newest.revision());
                LOG.info("copied revision {} of the source", newest.revision());
                return;
            } catch (RuntimeException failed) {
                Status.Code code = SourceClient.codeOf(failed);
                if (code == Status.Code.OUT_OF_RANGE) {
                    LOG.info("the source has compacted revision {} while it was copied", newest.revision());
                } else if (code != Status.Code.RESOURCE_EXHAUSTED || !transfer.shrink()) {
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
    EarlyWatch watch() {
        return watch;
    }

    private void requireNewer(Newest newest) {
        if (newest.revision() <= link.here().revision()) {
            throw new FollowException("the source is at revision " + newest.revision() + ", and this site already at "
                    + link.here().revision() + ": revisions can't go back, so start this site again with empty data"
                    + " directories");
        }
    }

    private void copyAt(long revision) throws InterruptedException {
        CompletableFuture<List<Event>> changes = RevisionChanges.at(revision, link.source());
        EarlyWatch early = EarlyWatch.begin(link.source(), revision + 1);
        try {
            transfer.begin(revision);
            OwnKeys own = new OwnKeys(link.here());
            RangeEnds ranges = new RangeEnds();
            while (!ranges.isComplete()) {
                RangeResponse page = list(ranges, revision);
                if (ranges.from().equals(SourceClient.FIRST_KEY)) {
                    requireFewDeletions(ownKeys - page.getCount());
                }
                for (KeyValue key : page.getKvsList()) {
                    compare(key, own);
                }
                ranges.onPage(page, PAGE_KEYS);
            }
            deleteUpTo(null, own);
            transfer.finish();
            transfer.complete(Waiting.on(changes));
            watch = early;
        } finally {
            changes.cancel(false);
            if (watch == null) {
                early.close();
            }
        }
    }

    private RangeResponse list(RangeEnds ranges, long revision) throws InterruptedException {
        RangeRequest page = RangeRequest.newBuilder()
                .setKey(ranges.from())
                .setRangeEnd(ranges.end())
                .setRevision(revision)
                .setLimit(PAGE_KEYS)
                .setKeysOnly(true)
                .build();
        return Waiting.on(link.source().call(KVGrpc.getRangeMethod(), page, Waiting.TIMEOUT));
    }

    private void compare(KeyValue theirs, OwnKeys own) throws InterruptedException {
        deleteUpTo(theirs.getKey(), own);
        KeyValue ours = own.peek();
        long revision = 0;
        if (ours != null && ours.getKey().equals(theirs.getKey())) {
            revision = ours.getModRevision();
            own.remove();
        }
        if (revision == theirs.getModRevision() && !fetchesAll) {
            transfer.skip();
        } else {
            transfer.fetch(theirs.getKey());
        }
    }

    /** Deletes keys here that the source does not have. */
    private void deleteUpTo(@Nullable ByteString end, OwnKeys own) throws InterruptedException {
        KeyValue ours = own.peek();
        while (ours != null && (end == null || ORDER.compare(ours.getKey(), end) < 0)) {
            deletedKeys++;
            requireFewDeletions(deletedKeys);
            transfer.delete(ours.getKey());
            own.remove();
            ours = own.peek();
        }
    }

    /** A source that came back empty must not empty its standby. */
    private void requireFewDeletions(long keys) throws InterruptedException {
        if (isTooMuch(keys, ownKeys) && !link.record().getCopyFirst()) {
            transfer.abandon();
            undo();
            throw new FollowException("the source lacks more than half of the " + ownKeys + " keys of this site: if it"
                    + " is right, follow it again with --force; else promote this site");
        }
    }

    /**
     * Whether the copy deletes more than half of this site's keys. An empty site is exempt, because any keys deleted
     * there are left over from an earlier attempt to copy.
     */
    static boolean isTooMuch(long deletedKeys, long ownKeys) {
        return ownKeys > 0 && 2 * deletedKeys > ownKeys;
    }

    private void undo() throws InterruptedException {
        SiteRecord now = link.record();
        do {
            now = link.place(Place.newBuilder().setUndoChanges(UNDONE_AT_ONCE));
        } while (now.getCopiedRevision() != 0);
    }
}
