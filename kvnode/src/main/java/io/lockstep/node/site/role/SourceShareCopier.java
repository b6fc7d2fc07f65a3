package io.lockstep.node.site.role;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.follow.FollowException;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Inherit;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.site.SharedRowsRequest;
import io.lockstep.proto.site.SharedRowsResponse;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.timeline.TermIdLists;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Copies the records and rows of the source's shared prefixes: see {@code StandbyShareReplica}. Each step continues from what this
 * site has stored, so several callers may copy at once.
 */
public record SourceShareCopier(LocalSiteContext self, SourceClient source) {
    /** What {@link #step} returns if this site still lacks rows. */
    private static final long MORE = 0;

    /**
     * Copies until this site has all rows that the source had at some time after this call.
     *
     * @return the source's revision at that time. Fails with {@link FollowException}
     */
    public CompletableFuture<Long> copy() {
        return step().thenCompose(revision -> revision == MORE ? copy() : CompletableFuture.completedFuture(revision));
    }

    /** Copies one page. */
    CompletableFuture<Long> step() {
        SiteRecord record;
        List<Share> known;
        long revision;
        try (ReadView view = self.views().get()) {
            record = view.site();
            known = view.shares();
            revision = view.revision();
        }
        return ask(record, known)
                .thenCompose(rows -> store(record, rows, revision))
                .exceptionally(SourceShareCopier::failed);
    }

    private CompletableFuture<SharedRowsResponse> ask(SiteRecord record, List<Share> known) {
        if (!SiteRecords.followedTermIds(record).isEmpty()) {
            SharedRowsRequest request =
                    SharedRowsRequest.newBuilder().addAllKnown(known).build();
            return source.download(SitesGrpc.getSharedRowsMethod(), request, SourceClient.RESPONSE_TIMEOUT);
        }
        // The source has no term ids, as with an etcd. Copies from an earlier source would fall behind their keys.
        SharedRowsResponse.Builder none = SharedRowsResponse.newBuilder()
                .setTimeline(SiteRecords.followedTimeline(record))
                .addAllDropped(known);
        none.getHeaderBuilder().setRevision(Long.MAX_VALUE);
        return CompletableFuture.completedFuture(none.build());
    }

    private CompletableFuture<Long> store(SiteRecord record, SharedRowsResponse rows, long ownRevision) {
        long revision = rows.getHeader().getRevision();
        if (revision < ownRevision
                || rows.getTimeline() != SiteRecords.followedTimeline(record)
                || rows.getMark() != TermIdLists.at(SiteRecords.followedTermIds(record), revision)) {
            throw FollowException.recheckSource();
        }
        if (rows.getPagesCount() == 0 && rows.getDroppedCount() == 0) {
            return CompletableFuture.completedFuture(revision);
        }
        return self.propose(Command.newBuilder()
                        .setProposerWallMillis(self.setup().clock().wallMillis())
                        .setInherit(
                                Inherit.newBuilder().setEpoch(record.getEpoch()).setRows(rows)))
                .thenApply(stored -> rows.getMore() ? MORE : revision);
    }

    private static long failed(Throwable failure) {
        if (KvException.causeOf(failure) instanceof KvException known && known.error() == KvError.SHARE_PAGE_LATE) {
            return MORE; // another caller has stored these rows
        }
        throw FollowException.of(failure);
    }
}
