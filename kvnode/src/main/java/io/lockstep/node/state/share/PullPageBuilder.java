package io.lockstep.node.state.share;

import io.lockstep.node.state.share.ShareRows.Entry;
import io.lockstep.node.state.share.ShareRows.Index;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Share;

/** Builds the page that answers one pull of a peer, from one view. */
final class PullPageBuilder {
    private final ShareRows rows;
    private final Share share;
    private final Peer caller;
    private final PullRequest request;

    /** @throws KvException.Rejected SHARE_REFUSED */
    PullPageBuilder(RowReader reader, Share share, PullRequest request) {
        PeerAdmission admission = PeerAdmission.of(share, request.getSite(), request.getOrigin(), request.getKnown());
        admission.requireForPull(request);
        this.rows = new ShareRows(reader, share.getSlot());
        this.share = share;
        this.caller = admission.peer();
        this.request = request;
    }

    /** Whether the page would change the caller's record. It reads no rows. */
    boolean hasChanges() {
        Peer known = request.getKnown();
        if (share.getOrigin() == 0) {
            return false;
        }
        if (known.getOrigin() != share.getOrigin()
                || known.getPosition() < share.getSequence()
                || known.getRestored()) {
            return true;
        }
        long confirmed = share.getStage() == Share.Stage.ADOPTING ? known.getConfirmed() : known.getSettled();
        return request.getOrigin() != 0
                && caller.getOrigin() == request.getOrigin()
                && (known.getJoining() || confirmed < caller.getCaughtUp());
    }

    /** Rule 4: returns the rows that have changed after the caller's position, in the order of their changes. */
    Page page(long clusterId) {
        Peer known = request.getKnown();
        long after = known.getOrigin() == share.getOrigin() ? Math.max(0, known.getPosition()) : 0;
        Page.Builder page = Page.newBuilder()
                .setPrefix(share.getPrefix())
                .setSite(share.getSite())
                .setClusterId(clusterId)
                .setOrigin(share.getOrigin())
                .setAfter(after)
                .setUpTo(after)
                .setForgotten(share.getForgotten())
                .setLacksDeletions(share.getLacksDeletions())
                .setCopying(share.getStage() == Share.Stage.COPYING)
                .setReceiver(caller)
                .setAskedBy(request.getOrigin())
                .setKnownOrigin(known.getOrigin());
        if (!share.getSecret().isEmpty()) {
            page.setHead(SiteRollbackDetector.head(share))
                    .addAllMarks(share.getMarksList())
                    .setPassHash(PeerRelocationRules.hash(PeerRelocationRules.pass(share, caller)));
        }
        // A restored site sends nothing until it has its new origin.
        if (share.getOrigin() != 0 && fill(page)) {
            page.setUpTo(share.getSequence()).setComplete(share.getStage() != Share.Stage.ADOPTING);
        }
        return page.build();
    }

    /** Returns whether all changes have fitted into the page. */
    private boolean fill(Page.Builder page) {
        PageBudget budget = new PageBudget(ShareLimits.PAGE_ROWS);
        rows.scanAfter(Index.CHANGES, page.getAfter(), change -> {
            if (isEcho(share, change, request.getOrigin()) ? !budget.skip() : !add(page, change, budget)) {
                return false;
            }
            page.setUpTo(change.number());
            return true;
        });
        return !budget.isExceeded();
    }

    private boolean add(Page.Builder page, Entry change, PageBudget budget) {
        Row row = rows.row(change.key()).row();
        if (!budget.take(row.getSerializedSize())) {
            return false;
        }
        page.addRows(ShareRows.sendable(row, share)).addSequences(change.number());
        return true;
    }

    /**
     * Whether the row came unchanged from the peer with this origin, during this site's current history. It need not be
     * sent back.
     */
    static boolean isEcho(Share share, Entry change, long origin) {
        return origin != 0 && change.note() == origin && change.number() > share.getBeganAt();
    }
}
