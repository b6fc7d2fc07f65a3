package io.lockstep.node.state.share;

import io.lockstep.node.error.KvException;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Share;

/**
 * Runs the checks of a merge before the page is proposed. A stopped link would otherwise fill the log with rejected
 * pages.
 */
public final class PageMergePrecheck {
    private PageMergePrecheck() {}

    /** @throws KvException.Rejected what the apply thread would reject the page with, given this record and time */
    public static void requireAccepted(Share share, Page page, long wallMillis) {
        if (PullRules.revealsRollback(share, page)) {
            return;
        }
        PullRules.requireMergeable(share, page);
        new PullPageValidator(share, page).requireWellFormed();
        ClockSkewGuard.checked(share, page, wallMillis);
    }
}
