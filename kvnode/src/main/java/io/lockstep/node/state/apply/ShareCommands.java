package io.lockstep.node.state.apply;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.state.mvcc.KeyChange;
import io.lockstep.node.state.mvcc.KeyRange;
import io.lockstep.node.state.mvcc.MvccWriter;
import io.lockstep.node.state.mvcc.StoredKeyValue;
import io.lockstep.node.state.share.ShareTable;
import io.lockstep.node.state.share.VisibleKeyWriter;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import java.util.Arrays;

/**
 * Keeps the ordinary key space consistent with the data of shared prefixes. A <em>shared prefix</em> is a key prefix
 * that several sites write at the same time. In addition to its ordinary value, each key under such a prefix has a
 * <em>row</em>, which contains its version vector and its versions.
 *
 * <p>When a client writes a shared key, this class updates the key's row. When a row from another site is merged, this
 * class updates the key.
 */
@ApplyThread
final class ShareCommands implements VisibleKeyWriter {
    private final ApplyBatch batch;
    private final MvccWriter writer;
    private final ShareTable table;

    ShareCommands(ApplyBatch batch, MvccWriter writer) {
        this.batch = batch;
        this.writer = writer;
        this.table = new ShareTable(batch, this);
    }

    ShareTable table() {
        return table;
    }

    /**
     * Whether the command may delete all rows of a shared prefix. Such a command needs its own batch, because rows that
     * were written earlier in the same batch would survive the deletion.
     */
    static boolean mayDropRows(Command command) {
        return command.hasChangeShare()
                || command.getSetSite().hasFollow()
                || command.getSetSite().hasLead()
                || command.getInherit().getRows().getDroppedCount() > 0;
    }

    /**
     * Records a new version for each shared key that a put, a deletion or a transaction has changed.
     *
     * @throws KvException.Rejected SHARED_WRITE_REFUSED, COMMAND_CHANGES_TOO_MUCH
     */
    void recordWrites(Command command) {
        if (table.shares().isEmpty()) {
            return;
        }
        writer.forEachCommandChange(change -> {
            if (table.isShared(change.key())) {
                table.recordWrite(writeOf(change), command);
                writer.requireWithinBound(batch.commandBytes());
            }
        });
    }

    private static ShareTable.Write writeOf(KeyChange change) {
        StoredKeyValue previous = change.previous();
        ByteString before = previous == null ? null : previous.value();
        KeyValue put = change.put();
        return put == null
                ? new ShareTable.Write(change.key(), before, null, 0)
                : new ShareTable.Write(change.key(), before, put.getValue(), put.getLease());
    }

    /**
     * Rejects a large deletion that has shared keys in its range. Each of those needs a row, which a range
     * deletion does not write.
     */
    void requireNoSharedKeys(DeleteRangeRequest delete) {
        KeyRange range = KeyRange.of(delete.getKey(), delete.getRangeEnd());
        for (Share share : table.shares()) {
            byte[] prefix = share.getPrefix().toByteArray();
            byte[] from = Arrays.compareUnsigned(prefix, range.start()) > 0 ? prefix : range.start();
            byte[] to = range.upperBound();
            if (to != null && Arrays.compareUnsigned(from, to) >= 0) {
                continue;
            }
            try (Cursor keys = batch.cursor(ColumnFamily.CURRENT, from, to)) {
                if (keys.valid() && ByteString.copyFrom(keys.key()).startsWith(share.getPrefix())) {
                    throw new KvException.Rejected(
                            KvError.SHARED_WRITE_REFUSED,
                            "a deletion that includes shared keys may change 64 MiB, which is about 70000 small keys:"
                                    + " delete smaller ranges");
                }
            }
        }
    }

    /** @throws KvException.Rejected SHARE_REFUSED */
    Share change(Command command, SiteRecord site) {
        if (command.getChangeShare().hasJoin() && site.getRole() != SiteRecord.Role.LEADS) {
            throw new KvException.Rejected(
                    KvError.SHARE_REFUSED,
                    "this site accepts no writes, so it can't share a prefix: use the site that leads, "
                            + SiteRefusal.givenAddresses(site));
        }
        if (site.getRole() == SiteRecord.Role.FOLLOWS && table.usesTermIds()) {
            throw new KvException.Rejected(
                    KvError.SHARE_REFUSED,
                    "this site is a standby, and takes its shared prefixes from the site that leads: change them there, at "
                            + SiteRefusal.givenAddresses(site));
        }
        return table.change(command);
    }

    /**
     * Decides what becomes of the shared prefixes when this site's role changes.
     *
     * @throws KvException.Rejected SHARE_REFUSED
     */
    void beforeRoleChange(SetSite change, SiteRecord site) {
        if (change.hasFollow()) {
            beforeFollowing(change.getFollow(), site);
        } else if (change.getSuperseded().getWillDropShares()) {
            table.requireMayFollow(false);
        } else if (change.hasLead() && table.usesTermIds()) {
            if (change.getLead().getTimeline().getCause() == Timeline.Cause.DETACH) {
                table.dropAll(); // the source continues to share under this name
            } else {
                table.takeOver(writer.revisions().current(), change.getLead().getSkippedRevisions() > 0);
            }
        }
    }

    private void beforeFollowing(FollowSource follow, SiteRecord site) {
        boolean isStandby = site.getRole() == SiteRecord.Role.FOLLOWS;
        boolean yields = !follow.getCopyFirst()
                && site.getRole() == SiteRecord.Role.LEADS
                && follow.getEpoch() > site.getEpoch();
        if (!isStandby && !follow.getHandsOverShares()) {
            table.dropToFollow(yields);
        } else if (yields) {
            table.handOver();
        } else if (!isStandby || follow.getCopyFirst()) {
            table.dropAll();
        }
    }

    @Override
    public void put(ByteString key, ByteString value) {
        writer.putUnbounded(key, value, 0, writer.newest(key));
    }

    @Override
    public void delete(ByteString key) {
        writer.remove(key, writer.newest(key));
    }
}
