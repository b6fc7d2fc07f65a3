package io.lockstep.node.state.share;

import io.lockstep.node.state.share.ShareRows.Index;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.share.Inheritance;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.site.InheritedPage;
import io.lockstep.proto.site.SharedRowsResponse;
import io.lockstep.proto.timeline.TermIdLists;
import java.util.List;
import java.util.Optional;

/** Builds the pages of rows for one request of a standby, from one view. {@link StandbyShareReplica} stores them at the standby. */
final class StandbyPageBuilder {
    private final RowReader reader;
    private final List<Share> shares;
    private final PageBudget budget = new PageBudget(ShareLimits.PAGE_ROWS);

    StandbyPageBuilder(RowReader reader, List<Share> shares) {
        this.reader = reader;
        this.shares = shares;
    }

    /** @param known the standby's copies of the records */
    SharedRowsResponse.Builder after(List<Share> known) {
        SharedRowsResponse.Builder response = SharedRowsResponse.newBuilder();
        known.stream()
                .filter(copy -> shares.stream().noneMatch(share -> continues(share, copy)))
                .forEach(response::addDropped);
        if (response.getDroppedCount() > 0) {
            return response.setMore(true);
        }
        for (Share share : shares) {
            Optional<Share> copy = SharedPrefixLookup.find(known, share.getPrefix());
            if (!budget.isExceeded() && (copy.isEmpty() || hasChanges(share, copy.get()))) {
                response.addPages(page(share, copy.map(Share::getSequence).orElse(0L)));
            }
        }
        return response.setMore(budget.isExceeded());
    }

    /**
     * Whether sending the later rows brings the standby's copy up to date. It does not if the copy has another history,
     * or lacks a tombstone that this site has already removed.
     */
    private static boolean continues(Share share, Share copy) {
        return share.getPrefix().equals(copy.getPrefix())
                && share.getSlot() == copy.getSlot()
                && share.getOrigin() == copy.getOrigin()
                && share.getSequence() >= copy.getSequence()
                && TermIdLists.fork(share.getMarksList(), copy.getMarksList()) >= copy.getSequence()
                && share.getForgotten()
                        <= Math.max(copy.getSequence(), copy.getInheritance().getFloor());
    }

    private static boolean hasChanges(Share share, Share copy) {
        Inheritance progress = copy.getInheritance();
        return !progress.getWhole()
                || progress.getSwept() < share.getForgotten()
                || !copiedPart(share).equals(copiedPart(copy));
    }

    private static Share copiedPart(Share share) {
        return share.toBuilder()
                .clearInheritance()
                .clearConflicts()
                .clearDeletions()
                .build();
    }

    private InheritedPage.Builder page(Share share, long after) {
        ShareRows rows = new ShareRows(reader, share.getSlot());
        InheritedPage.Builder page =
                InheritedPage.newBuilder().setShare(share).setAfter(after).setUpTo(after);
        rows.scanAfter(Index.CHANGES, after, change -> {
            Row row = rows.row(change.key()).row();
            if (!budget.take(row.getSerializedSize())) {
                return false;
            }
            page.addRows(ShareRows.sendable(row, share))
                    .addSequences(change.number())
                    .setUpTo(change.number());
            return true;
        });
        return budget.isExceeded() ? page : page.setUpTo(share.getSequence());
    }
}
