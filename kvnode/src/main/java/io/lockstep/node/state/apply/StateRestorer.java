package io.lockstep.node.state.apply;

import io.lockstep.api.AlarmMember;
import io.lockstep.node.state.auth.UserImporter;
import io.lockstep.node.state.lease.LeaseListener;
import io.lockstep.node.state.mvcc.MvccWriter;
import io.lockstep.node.state.mvcc.RevisionBounds;
import io.lockstep.node.state.share.RestoredLinkDisabler;
import io.lockstep.node.state.share.ShareTable;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.StorageMemory;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.site.SiteRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the state from a backup into the initial state of a new cluster. Keys, leases and users are kept. The member
 * list and the position in the log are replaced, and the alarms are cleared. All initial members of the new cluster
 * start with the same state and an empty log.
 *
 * <p>A member that continues as a cluster of its own, without the other members, converts its own state in the same
 * way; see {@link Cause}.
 */
public final class StateRestorer {
    private static final Logger LOG = LoggerFactory.getLogger(StateRestorer.class);
    private static final long CACHE_BYTES = 32L << 20;
    /** The first state format that supports following another site. */
    private static final int SITES_FORMAT = StateFormatVersion.of(2);

    private static final int GAPS_FORMAT = StateFormatVersion.of(FeatureLevel.GAPS);

    /** The reason why a state starts again with an empty log. */
    public enum Cause {
        /** A new cluster is restored from a backup. */
        RESTORED,
        /**
         * One member continues its cluster without the others. They count as removed, so they stop if they return.
         * Writes that only they had are lost, so a leading site skips the given number of revisions.
         */
        FORCED,
        /** A single-member cluster gets a new peer address. Nothing else changes. */
        MOVED
    }

    /** How the new cluster skips the revisions that clients may have seen, and that its state lacks. */
    public enum Jump {
        /** It skips the given number, if any, and compacts its history. */
        COMPACTS,
        /** It skips the given number, and keeps its history if the state's feature level allows that. */
        KEEPS_HISTORY,
        /** Its first leader skips more than the given number, by its clock. The history is kept. */
        BY_LEADER
    }

    /**
     * The changes that turn the old state into the initial state of the new cluster.
     *
     * @param bumpRevisions how many revisions to skip, so that no revision that a client saw after the backup is used
     *     again
     * @param source the client URLs of the cluster that the new one follows; empty if the new cluster leads
     */
    public record Changes(
            long clusterId,
            List<MemberRecord> founders,
            long bumpRevisions,
            Jump jump,
            List<String> source,
            Cause cause) {
        public Changes {
            founders = List.copyOf(founders);
            source = List.copyOf(source);
        }

        /** The changes of a restore. */
        public Changes(
                long clusterId, List<MemberRecord> founders, long bumpRevisions, Jump jump, List<String> source) {
            this(clusterId, founders, bumpRevisions, jump, source, Cause.RESTORED);
        }

        /** The changes for a member that continues its cluster alone. */
        public static Changes alone(long clusterId, MemberRecord member, Cause cause) {
            return new Changes(clusterId, List.of(member), 0, Jump.COMPACTS, List.of(), cause);
        }

        /** Returns these changes, with revisions skipped and the history before them marked as compacted. */
        public Changes skipping(long revisions) {
            return new Changes(clusterId, founders, revisions, Jump.COMPACTS, source, cause);
        }
    }

    /** Writes the files of a database into a directory. */
    @FunctionalInterface
    public interface Unpacker {
        void into(Path database) throws IOException;
    }

    private StateRestorer() {}

    /**
     * Creates the state in a directory that has none. A crash part-way through leaves the directory without a state.
     *
     * @throws StateOpenException with a one-line message for a person
     */
    public static void make(Path directory, Unpacker unpacker, Changes changes) throws IOException {
        StateDirectory state = StateDirectory.open(directory);
        if (state.current().isPresent()) {
            throw new StateOpenException(directory + " holds a state already: restore into an empty directory");
        }
        state.sweepAllBut(state.current());
        Path path = state.newDatabase();
        unpacker.into(path);
        int format;
        try (StorageMemory memory = new StorageMemory(CACHE_BYTES, CACHE_BYTES)) {
            Database database = Database.open(path, memory);
            try {
                format = change(database, changes);
            } finally {
                database.close();
            }
        }
        state.makeCurrent(path);
        state.markCreated(format);
    }

    /**
     * Adapts the database to the new cluster and returns its format. The format is never lowered, since the backup may
     * hold data that an older release does not know.
     */
    private static int change(Database database, Changes changes) {
        StateMetadataRows.Identity found = StateMetadataRows.identity(database);
        if (found == null) {
            throw new StateOpenException("the backup does not hold a Lockstep database");
        }
        StateFormatVersion.require(found.format(), "the state in the backup");
        undoCopy(database, found.clusterId());
        ApplyBatch batch = new ApplyBatch(database);
        RevisionBounds before = StateMetadataRows.position(database).revisions();
        SiteRestoreRules site =
                new SiteRestoreRules(StateMetadataRows.site(database), found.clusterId(), before.current());
        boolean isForced = changes.cause() == Cause.FORCED;
        long skipped = isForced && !SiteRestoreRules.maySkip(site.now()) ? 0 : changes.bumpRevisions();
        // A recovery keeps the format, so that the release that wrote the data can still run the recovered cluster.
        boolean leavesGap = changes.jump() == Jump.KEEPS_HISTORY && skipped > 0 && found.format() >= GAPS_FORMAT;
        SiteRecord record = site(site, skipped, changes, leavesGap);
        // The users in a leading site's backup are the source's, and would otherwise outlive their deletion there.
        if (!changes.source().isEmpty()
                && site.now().getRole() == SiteRecord.Role.LEADS
                && record.getTimelinesCount() > 0
                && UserImporter.read(database).enabled()) {
            record = record.toBuilder().setCopiesUsers(true).build();
        }
        StateMetadataRows.putSite(batch, record);
        int needed = changes.jump() == Jump.BY_LEADER
                ? StateFormatVersion.of(FeatureLevel.SHORT_JUMPS)
                : changes.source().isEmpty() ? 0 : SITES_FORMAT;
        int format = Math.max(found.format(), needed);
        StateMetadataRows.putIdentity(batch, new StateMetadataRows.Identity(format, changes.clusterId()));
        replaceMembers(database, batch, changes);
        if (changes.cause() != Cause.MOVED) {
            clearAlarms(database, batch);
        }
        boolean isStandby = site.now().getRole() == SiteRecord.Role.FOLLOWS;
        // A forced standby keeps what it has of its source's shared prefixes.
        if (changes.cause() == Cause.RESTORED || (isForced && !isStandby)) {
            ShareTable.restore(batch, !changes.source().isEmpty());
        }
        // A copy under another id may run next to its original, so it must not call the original's peers.
        if (changes.cause() == Cause.RESTORED || (changes.clusterId() != found.clusterId() && !isStandby)) {
            RestoredLinkDisabler.cut(batch);
        }
        RevisionBounds after = before;
        if (leavesGap) {
            after = before.skipping(skipped);
        } else if (skipped > 0 && changes.jump() != Jump.BY_LEADER) {
            after = new RevisionBounds(before.current() + skipped, before.current() + skipped);
        }
        StateMetadataRows.putPosition(batch, AppliedPosition.NOTHING, after);
        batch.write();
        database.flush();
        return format;
    }

    private static void replaceMembers(Database database, ApplyBatch batch, Changes changes) {
        for (MemberRecord member : StateMetadataRows.members(database)) {
            StateMetadataRows.deleteMember(batch, member.getMemberId());
            if (changes.cause() == Cause.FORCED) {
                StateMetadataRows.putGone(batch, member.getMemberId());
            }
        }
        changes.founders().forEach(founder -> StateMetadataRows.putMember(batch, founder));
        if (changes.cause() == Cause.RESTORED) {
            StateMetadataRows.gone(database).forEach(member -> StateMetadataRows.deleteGone(batch, member));
        }
    }

    /**
     * Clears the alarms, because they refer to members that the new cluster does not have. If a disk is still full, its
     * member raises the alarm again.
     */
    private static void clearAlarms(Database database, ApplyBatch batch) {
        for (AlarmMember alarm : StateMetadataRows.alarms(database)) {
            LOG.warn("the alarm {} of member {} is cleared", alarm.getAlarm(), Long.toHexString(alarm.getMemberID()));
            StateMetadataRows.deleteAlarm(batch, alarm);
        }
    }

    /**
     * Rolls back an unfinished copy, in case the backup was taken while a standby was copying its source. The new
     * cluster starts with the state that the standby's readers saw.
     */
    private static void undoCopy(Database database, long clusterId) {
        ApplyBatch batch = new ApplyBatch(database);
        MvccWriter writer =
                new MvccWriter(batch, StateMetadataRows.position(database).revisions(), Long.MAX_VALUE);
        StandbyLeaseMirror leases = new StandbyLeaseMirror(batch, LeaseListener.NONE);
        SiteCommands sites = new SiteCommands(batch, new StandbyChangeApplier(writer, leases), clusterId);
        while (sites.record().getCopiedRevision() != 0) {
            sites.undo(Integer.MAX_VALUE);
            writer.commitCommand();
            writer.endBatch();
            batch.write();
        }
    }

    /** Returns the new cluster's site record, which says whether it leads or follows. */
    private static SiteRecord site(SiteRestoreRules rules, long skipped, Changes changes, boolean leavesGap) {
        if (changes.jump() == Jump.BY_LEADER) {
            return rules.awaitingJump(skipped);
        }
        if (leavesGap && rules.now().getTimelinesCount() == 0) {
            return rules.branched(skipped, 0);
        }
        return switch (changes.cause()) {
            case MOVED -> rules.now();
            case FORCED -> rules.forced(skipped);
            case RESTORED ->
                changes.source().isEmpty() ? rules.restored(skipped) : rules.restoredToFollow(changes.source());
        };
    }
}
