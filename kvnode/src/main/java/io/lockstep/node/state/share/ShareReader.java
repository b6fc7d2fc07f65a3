package io.lockstep.node.state.share;

import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.ConflictsResponse;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.NextConflictsResponse;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.site.SharedRowsResponse;
import java.util.List;

/** Reads the shared prefixes of one view. Responses have no header. */
public final class ShareReader {
    private final RowReader reader;
    private final List<Share> shares;
    private final long clusterId;

    public ShareReader(RowReader reader, List<Share> shares, long clusterId) {
        this.reader = reader;
        this.shares = shares;
        this.clusterId = clusterId;
    }

    /**
     * Returns the next page for a peer.
     *
     * @throws KvException.Rejected SHARE_REFUSED
     */
    public Page page(PullRequest request) {
        return pages(request).page(clusterId);
    }

    /** Whether {@link #page} has something new for the peer, which may be a refusal. It does not read the disk. */
    public boolean hasChanges(PullRequest request) {
        try {
            return pages(request).hasChanges();
        } catch (KvException.Rejected refused) {
            return true;
        }
    }

    private PullPageBuilder pages(PullRequest request) {
        Share share = SharedPrefixLookup.find(shares, request.getPrefix())
                .orElseThrow(() -> ShareErrorMessages.notShared(request.getPrefix()));
        return new PullPageBuilder(reader, share, request);
    }

    /**
     * Returns the next rows for a standby that has these copies of the records.
     *
     * @param withSecrets whether the caller may take this site's place at its peers, and so write below the prefixes
     * @throws KvException.Rejected SHARE_REFUSED
     */
    public SharedRowsResponse.Builder inheritedPages(List<Share> known, boolean withSecrets) {
        List<Share> shown = withSecrets
                ? shares
                : shares.stream()
                        .map(share -> share.toBuilder().clearSecret().build())
                        .toList();
        return new StandbyPageBuilder(reader, shown).after(known);
    }

    public ConflictsResponse conflicts(ConflictsRequest request) {
        ConflictLister conflictLister = new ConflictLister(reader, shares);
        return request.getOnlyDeletion() ? conflictLister.deletion(request.getKey()) : conflictLister.byKey(request);
    }

    public NextConflictsResponse nextConflicts(NextConflictsRequest request) {
        return new ConflictLister(reader, shares).next(request);
    }

    /** Whether garbage collection ({@code tend_share}) has work for this prefix at this time. */
    public boolean isDue(Share share, long wallMillis) {
        return share.hasInheritance()
                || new PendingShareMaintenance(new ShareRows(reader, share.getSlot()), share, wallMillis).exists();
    }
}
