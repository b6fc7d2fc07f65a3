package io.lockstep.node.state.share;

import io.lockstep.node.state.share.ShareRows.Entry;
import io.lockstep.node.state.share.ShareRows.Index;
import io.lockstep.proto.share.Inheritance;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.site.InheritedPage;

/**
 * Keeps a standby's copy of one shared prefix, so that the standby can continue the sharing when it begins to lead.
 *
 * <p><b>Problem.</b> A standby gets its keys revision by revision. Rows have no history, and also change without a
 * revision, so they arrive separately. A promotion may come at any moment, and a key that is newer than its row has no
 * known version: it would get a new time, and hide later writes of the peers.
 *
 * <p><b>Rule.</b> Rows come first. The standby applies a revision with a shared key only after it has all rows of that
 * revision or a later one. So a row may be ahead of its key, but never behind. When the standby leads, it gives such
 * keys the visible value of their rows.
 *
 * <p>Apply thread only.
 */
record StandbyShareReplica(SharedPrefixWriter prefix) {
    /** Returns the record of a prefix of which the standby has no rows yet. */
    static Share first(Share source) {
        return source.toBuilder()
                .clearSequence()
                .clearConflicts()
                .clearDeletions()
                .setInheritance(
                        Inheritance.newBuilder().setFloor(source.getSequence()).setSwept(source.getForgotten()))
                .build();
    }

    /** Returns the record of a site that yields. Its rows are a complete copy of what its successor will have. */
    static Share yielded(Share share) {
        Inheritance.Builder progress = Inheritance.newBuilder()
                .setWhole(true)
                .setSwept(share.getForgotten())
                .setShown(share.hasInheritance() ? share.getInheritance().getShown() : share.getSequence());
        return share.toBuilder().setInheritance(progress).build();
    }

    /** Returns the record of a standby whose keys have reached this revision. */
    static Share at(Share share, long revision) {
        Inheritance progress = share.getInheritance();
        if (progress.getNextShownRevision() == 0 || progress.getNextShownRevision() > revision) {
            return share;
        }
        Inheritance.Builder reached = progress.toBuilder()
                .setWhole(true)
                .setShown(progress.getNextShown())
                .clearNextShown()
                .clearNextShownRevision();
        return share.toBuilder().setInheritance(reached).build();
    }

    /** Stores a page that the source has read at this revision, and returns the record afterwards. */
    Share store(InheritedPage page, long sourceRevision) {
        if (page.getSequencesCount() < page.getRowsCount()
                || page.getRowsList().stream().anyMatch(row -> row.getVersionsCount() == 0)) {
            throw ShareErrorMessages.refused("the source has sent a malformed page of shared rows: check that it runs a"
                    + " released version of Lockstep, and see its log");
        }
        for (int i = 0; i < page.getRowsCount(); i++) {
            prefix.inherit(page.getRows(i), page.getSequences(i));
        }
        Share source = page.getShare();
        Inheritance.Builder progress = prefix.share().getInheritance().toBuilder();
        progress.setSwept(sweep(progress.getSwept(), source.getForgotten()));
        boolean isComplete = page.getUpTo() == source.getSequence();
        // If the source has only just begun to lead, its keys may still lag behind its own rows.
        if (isComplete && progress.getNextShownRevision() == 0 && !source.hasInheritance()) {
            progress.setNextShown(page.getUpTo()).setNextShownRevision(sourceRevision);
        }
        // The source's record says which of the peers' rows it has merged. That is true of this site only once it has
        // all the source's rows.
        Share own = prefix.share().build();
        return (isComplete ? source : own)
                .toBuilder()
                        .setSequence(page.getUpTo())
                        .clearMarks()
                        .addAllMarks(source.getMarksList())
                        .setForgotten(source.getForgotten())
                        .setConflicts(own.getConflicts())
                        .setDeletions(own.getDeletions())
                        .setInheritance(progress)
                        .build();
    }

    /**
     * Removes some of the tombstones that the source has removed. Returns the sequence number up to which none is left.
     */
    private long sweep(long swept, long forgotten) {
        if (swept >= forgotten) {
            return swept;
        }
        Iterable<Entry> due = prefix.rows()
                .takeAfter(Index.DELETIONS, swept, ShareLimits.STEP_ROWS, entry -> entry.number() <= forgotten);
        int removed = 0;
        for (Entry deletion : due) {
            prefix.forget(deletion.key());
            if (++removed == ShareLimits.STEP_ROWS) {
                return deletion.number();
            }
        }
        return forgotten;
    }

    /** Updates some keys to match their rows, at a site that has begun to lead. The last step ends the inheritance. */
    void showRows() {
        Inheritance.Builder progress = prefix.share().getInheritanceBuilder();
        Iterable<Entry> changes =
                prefix.rows().takeAfter(Index.CHANGES, progress.getShown(), ShareLimits.STEP_ROWS, change -> true);
        int shown = 0;
        for (Entry change : changes) {
            shown++;
            prefix.showInherited(change.key());
            progress.setShown(change.number());
            if (prefix.isStepFull()) {
                return;
            }
        }
        if (shown < ShareLimits.STEP_ROWS) {
            prefix.share().clearInheritance();
        }
    }
}
