package io.lockstep.node.state.apply;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.state.auth.AuthTable;
import io.lockstep.node.state.share.ShareTable;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CopyUsers;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.SharedRowsResponse;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.timeline.TermIdLists;

/**
 * Executes the commands for replication between sites. A <em>site</em> is a whole cluster, and a standby site follows
 * another site, its <em>source</em>. These commands either change this site's role or apply changes from its source.
 * Each command returns the resulting site record, which stores the site's role and epoch.
 */
@ApplyThread
final class SiteCommands {
    private final ApplyBatch batch;
    private final StandbyChangeApplier changes;
    private final long clusterId;
    /** The site record, including any change by the current command. */
    private SiteRecord record;

    /** @param clusterId the cluster id of this site */
    SiteCommands(ApplyBatch batch, StandbyChangeApplier changes, long clusterId) {
        this.batch = batch;
        this.changes = changes;
        this.clusterId = clusterId;
        this.record = StateMetadataRows.site(batch);
    }

    SiteRecord record() {
        return record;
    }

    /**
     * Whether the command may skip revisions. Watchers must then catch up from history, so no other change may be
     * published in the same batch.
     */
    static boolean skipsRevisions(Command command) {
        return command.getSetSite().hasLead() || command.getPlace().hasComplete();
    }

    /**
     * Rejects local changes of keys and leases unless this site leads; a lagging member may still propose them. A
     * standby may apply its source's changes, and compactions that the cluster itself proposes. A standby that copies
     * its users rejects changes of those too.
     *
     * @throws KvException.Rejected SITE_FOLLOWS, SITE_SUPERSEDED, SITE_REFUSED
     */
    void requireAllowed(Command command) {
        if (record.getRole() == Role.FOLLOWS
                && record.getCopiesUsers()
                && CommandKind.of(command).effect() == CommandKind.Effect.USERS) {
            throw new KvException.Rejected(
                    KvError.SITE_REFUSED,
                    "this site copies its users and roles from " + SiteRefusal.givenAddresses(record)
                            + ": change them there");
        }
        if (record.getRole() == Role.LEADS
                || !changesKeysOrLeases(command)
                || command.hasFollow()
                || command.hasPlace()
                || command.hasInherit()) {
            return;
        }
        if (record.getRole() == Role.SUPERSEDED) {
            throw new KvException.Rejected(KvError.SITE_SUPERSEDED, SiteRefusal.givenAddresses(record));
        }
        if (!command.hasCompaction() || !command.getByCluster()) {
            throw new KvException.Rejected(KvError.SITE_FOLLOWS, SiteRefusal.givenAddresses(record));
        }
    }

    private static boolean changesKeysOrLeases(Command command) {
        // Keep-alives change leases too, but their effect is OTHER so that no alarm blocks them.
        return CommandKind.of(command).changesKeys() || command.hasRenewLeases();
    }

    /** @throws KvException.Rejected SITE_CHANGED */
    SiteRecord set(SetSite request) {
        SiteRecord next = transitions().after(request);
        if (request.hasLead()) {
            changes.lead(request.getLead());
        }
        return put(next);
    }

    /** Records the jump of a restored cluster, and returns the revision at which it continues. */
    long jump(long leaderMillis) {
        put(new SiteRestoreRules(record, clusterId, changes.revision()).jumped(leaderMillis));
        return record.getTimelines(record.getTimelinesCount() - 1).getFirstRevision() - 1;
    }

    /** Whether this site writes its own revisions, and has no term id for this term yet. */
    boolean needsTermId(long term) {
        return record.getMarkedTerm() != term && record.getRole() == Role.LEADS;
    }

    void beginTermId(long id, long term) {
        put(SiteRecords.withTermId(record, id, changes.revision())
                .setMarkedTerm(term)
                .build());
    }

    /**
     * Makes the next command start a new term id. A standby then checks this site again before it applies later writes.
     */
    void endTermId() {
        if (record.getMarkedTerm() != 0) {
            put(record.toBuilder().clearMarkedTerm().build());
        }
    }

    private SiteRoleTransitions transitions() {
        return new SiteRoleTransitions(record, clusterId, changes.revision());
    }

    private SiteRecord put(SiteRecord next) {
        record = next;
        StateMetadataRows.putSite(batch, record);
        return record;
    }

    /** @throws KvException.Rejected SITE_CHANGED, NOT_NEXT_REVISION */
    SiteRecord follow(Follow revision) {
        requireFollowing(revision.getEpoch());
        requireHistory(revision.getTimeline(), revision.getMark(), revision.getPreviousRevision() + 1);
        if (record.getCopiedRevision() != 0) {
            throw SiteRoleTransitions.refused(
                    "a copy of the source at revision " + record.getCopiedRevision() + " is under way");
        }
        if (record.getCopyFirst()) {
            // Until the copy is made, the same revision may mean different states at the two sites.
            throw SiteRoleTransitions.refused("this site must become a copy of the source first");
        }
        changes.follow(revision);
        return record;
    }

    /** @throws KvException.Rejected SITE_CHANGED */
    SiteRecord place(Place piece) {
        requireFollowing(piece.getEpoch());
        return switch (piece.getPieceCase()) {
            case KEYS -> {
                requireNextPiece(piece);
                changes.place(piece.getKeys());
                yield put(
                        withPiece().setCopiedRevision(piece.getCopiedRevision()).build());
            }
            case COMPLETE -> {
                requireNextPiece(piece);
                changes.complete(piece.getCopiedRevision(), piece.getComplete());
                yield put(transitions().afterCopy());
            }
            case UNDO_CHANGES -> record.getCopiedRevision() == 0 ? record : undo(piece.getUndoChanges());
            case PIECE_NOT_SET -> throw SiteRoleTransitions.refused("the piece is empty");
        };
    }

    /** @throws KvException.Rejected SITE_CHANGED, SHARE_PAGE_LATE */
    SiteRecord inherit(Command command, ShareTable shares) {
        SharedRowsResponse rows = command.getInherit().getRows();
        requireFollowing(command.getInherit().getEpoch());
        requireHistory(rows.getTimeline(), rows.getMark(), rows.getHeader().getRevision());
        shares.inherit(command, changes.revision());
        return record;
    }

    /** Rolls back part of the unfinished copy. */
    SiteRecord undo(int mostChanges) {
        return put((changes.undo(mostChanges) ? withoutCopy() : withPiece()).build());
    }

    private SiteRecord.Builder withPiece() {
        return record.toBuilder().setCopiedPieces(record.getCopiedPieces() + 1);
    }

    private SiteRecord.Builder withoutCopy() {
        return record.toBuilder().clearCopiedRevision().clearCopiedPieces();
    }

    private void requireFollowing(long epoch) {
        if (record.getRole() != Role.FOLLOWS) {
            throw SiteRoleTransitions.refused("this site does not follow another one");
        }
        if (record.getEpoch() != epoch) {
            throw SiteRoleTransitions.refused("this site is in epoch " + record.getEpoch() + ", and not in " + epoch);
        }
    }

    /** Rejects changes that were fetched before this site learned of another history, to which they may not belong. */
    private void requireHistory(long timeline, long mark, long revision) {
        if (timeline != SiteRecords.followedTimeline(record)
                || mark != TermIdLists.at(SiteRecords.followedTermIds(record), revision)) {
            throw SiteRoleTransitions.refused("the timeline that this site follows has changed in the meantime");
        }
    }

    /** @throws KvException.Rejected SITE_CHANGED */
    SiteRecord copyUsers(CopyUsers request, AuthTable auth) {
        requireFollowing(request.getEpoch());
        if (!record.getCopiesUsers()) {
            throw SiteRoleTransitions.refused("this site has users of its own");
        }
        auth.replace(request.getUsers());
        return record;
    }

    /**
     * Rejects a piece of a copy that is out of order. Its proposer computed it by comparing the source with the state
     * that all earlier pieces left here.
     */
    private void requireNextPiece(Place piece) {
        requireHistory(piece.getTimeline(), piece.getMark(), piece.getCopiedRevision());
        if (piece.getPreviousPieces() != record.getCopiedPieces()) {
            throw SiteRoleTransitions.refused("the copy has " + record.getCopiedPieces() + " pieces, and not "
                    + piece.getPreviousPieces() + ": another member has continued it, or it was undone");
        }
        if (piece.getCopiedRevision() < record.getCopiedRevision()) {
            throw SiteRoleTransitions.refused("a copy at revision " + record.getCopiedRevision()
                    + " can't continue at an earlier one, " + piece.getCopiedRevision());
        }
        changes.requireAhead(piece.getCopiedRevision());
    }
}
