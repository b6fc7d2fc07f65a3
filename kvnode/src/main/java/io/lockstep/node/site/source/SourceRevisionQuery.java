package io.lockstep.node.site.source;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.read.ReadPosition;
import io.lockstep.node.serve.read.ReadPositionQuery;
import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.TermIdLists;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Asks the site that this one follows for its newest revision, on behalf of a round of reads.
 *
 * @param revision supplies this site's newest revision
 */
public record SourceRevisionQuery(RemoteSiteClients site, LongSupplier revision, Duration timeout)
        implements ReadPositionQuery {
    @Override
    public CompletableFuture<ReadPosition> ask() {
        SiteRecord record = site.record();
        long own = revision.getAsLong();
        return site.client()
                .map(client -> client.head(timeout).thenApply(head -> {
                    if (!isFollowed(head, record) || !mayHave(head, record, own)) {
                        // Another store may answer at the source's address. Its revisions can't be compared with this
                        // site's.
                        throw unreachable();
                    }
                    return new ReadPosition(0, head.revision());
                }))
                .orElseGet(() -> CompletableFuture.failedFuture(unreachable()));
    }

    private static boolean isFollowed(SourceHeadRevision head, SiteRecord record) {
        long cluster = record.getSource().getClusterId();
        long timeline = SiteRecords.followedTimeline(record);
        return (cluster == 0 || cluster == head.clusterId()) && (timeline == 0 || timeline == head.timeline());
    }

    /**
     * Whether the source may have this site's changes, judged by revision and term id. If the source is ahead, the read
     * waits for its changes, which are verified when they arrive.
     */
    private static boolean mayHave(SourceHeadRevision head, SiteRecord record, long own) {
        long mark = TermIdLists.at(record.getMarksList(), own);
        return head.revision() > own
                || (head.revision() == own && (mark == 0 || head.termId() == 0 || mark == head.termId()));
    }

    private static KvException unreachable() {
        return new KvException.Failed(KvError.SOURCE_UNREACHABLE);
    }
}
