package io.lockstep.node.state.share;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.share.ShareRows.Entry;
import io.lockstep.node.state.share.ShareRows.Index;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.proto.log.StoredRow;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.Version;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Changes the rows of one shared prefix within one command. Every change of a row goes through {@link #replace}, which
 * keeps the indexes and the counts consistent. The record is a copy, so a rejected command leaves nothing behind. Apply
 * thread only.
 */
final class SharedPrefixWriter {
    private final ApplyBatch batch;
    private final VisibleKeyWriter keys;
    private final Share.Builder share;
    private final ShareRows rows;
    private final long wallMillis;

    /** @param wallMillis the proposer's wall clock; 0 if it did not know yet that the cluster shares a prefix */
    SharedPrefixWriter(ApplyBatch batch, VisibleKeyWriter keys, Share share, long wallMillis) {
        this.batch = batch;
        this.keys = keys;
        this.share = share.toBuilder();
        this.rows = new ShareRows(batch, share.getSlot());
        this.wallMillis = wallMillis;
    }

    Share.Builder share() {
        return share;
    }

    ShareRows rows() {
        return rows;
    }

    long wallMillis() {
        return wallMillis;
    }

    /** Whether the command has changed so much that it should leave the rest of its work to the next one. */
    boolean isStepFull() {
        return batch.commandBytes() >= ShareLimits.STEP_BYTES;
    }

    /** Records a client's write, which has changed the key already. A null value stands for an absent key. */
    void recordWrite(ByteString key, @Nullable ByteString before, @Nullable ByteString value) {
        SharedKeyRow old = rows.row(key, before);
        Version written = newVersion(value, nextClock());
        // A write can't replace a version that no client of this site could read.
        Row next = old.isAheadOf(before)
                ? VersionVectorMerge.merge(
                        old.row(),
                        VersionVectorMerge.write(Row.newBuilder().setKey(key).build(), written))
                : VersionVectorMerge.write(old.row(), written);
        store(old, trimmed(next), 0);
    }

    /** Returns false, and changes nothing, unless the key has exactly the versions that the request names. */
    boolean resolve(ResolveRequest request) {
        ByteString shown = rows.value(request.getKey());
        SharedKeyRow old = rows.row(request.getKey(), shown);
        if (!VersionVectorMerge.hasExactly(old.row(), request.getReplacesList())) {
            return false;
        }
        ByteString value = request.getDelete() ? null : request.getValue();
        Row next = VersionVectorMerge.resolve(old.row(), newVersion(value, nextClock()));
        store(old, next, 0);
        show(next, shown);
        return true;
    }

    /** Merges a peer's row. Rule 3: a merge that changes nothing stores nothing, so rows don't circulate forever. */
    void merge(Row theirs, long senderOrigin) {
        ByteString shown = rows.value(theirs.getKey());
        SharedKeyRow old = rows.row(theirs.getKey(), shown);
        if (!old.exists() && shown != null && share.getStage() == Share.Stage.ADOPTING) {
            old = adopt(theirs.getKey(), shown);
        }
        observe(theirs.getVersions(0).getClockMicros());
        Row next = trimmed(VersionVectorMerge.merge(old.row(), theirs));
        if (!next.equals(old.row())) {
            store(old, next, next.equals(theirs) ? senderOrigin : 0);
            show(next, shown);
        }
    }

    /** Creates the row for a pre-existing key. Its clock was set by the Join: see {@link PreexistingKeyClocks}. */
    SharedKeyRow adopt(ByteString key, ByteString value) {
        SharedKeyRow none = SharedKeyRow.of(key, StoredRow.getDefaultInstance(), null);
        return store(none, VersionVectorMerge.write(none.row(), newVersion(value, share.getJoinedMicros())), 0);
    }

    /** Stores a row of a standby's source under the source's sequence number. The key is left to {@code Follow}. */
    void inherit(Row row, long sequence) {
        SharedKeyRow old = rows.row(row.getKey(), null);
        observe(row.getVersions(0).getClockMicros());
        long listedMillis = PreexistingKeyClocks.listedMillis(share, row, nowMillis());
        replace(old, old.changedTo(row, sequence, listedMillis).inherited(), 0);
    }

    /** Gives a key the visible value of its inherited row. */
    void showInherited(ByteString key) {
        ByteString shown = rows.value(key);
        show(rows.row(key, shown).row(), shown);
    }

    /** Deletes a key that has no row, and that the peers therefore don't learn of. */
    void discard(ByteString key) {
        keys.delete(key);
    }

    /** Removes a tombstone. */
    void forget(ByteString key) {
        SharedKeyRow old = rows.row(key, null);
        unlist(old);
        batch.delete(ColumnFamily.META, rows.rowKey(key));
        share.setForgotten(old.stored().getSequence());
    }

    /** Rule 2: a write's clock is above every clock that this site has seen, so the write is visible here. */
    private long nextClock() {
        share.setClockMicros(Math.max(share.getClockMicros() + 1, TimeUnit.MILLISECONDS.toMicros(wallMillis)));
        return share.getClockMicros();
    }

    /** Makes sure that later writes of this site have a higher clock. */
    void observe(long clockMicros) {
        share.setClockMicros(Math.max(share.getClockMicros(), clockMicros));
    }

    private Version newVersion(@Nullable ByteString value, long clockMicros) {
        return Version.newBuilder()
                .setOrigin(share.getOrigin())
                .setNumber(share.getSequence() + 1)
                .setClockMicros(clockMicros)
                .setSite(share.getSite())
                .setDeleted(value == null)
                .setValue(value == null ? ByteString.EMPTY : value)
                .build();
    }

    private Row trimmed(Row row) {
        Row recent = VersionVectorMerge.withoutOldDeletions(row, share.getRetentionMillis());
        Row bounded = VersionVectorMerge.bounded(recent);
        int dropped = VersionVectorMerge.differing(recent).size()
                - VersionVectorMerge.differing(bounded).size();
        share.setDroppedVersions(share.getDroppedVersions() + dropped);
        return bounded;
    }

    /** Updates the ordinary key to match its row. If the key does not change, no revision is used. */
    private void show(Row row, @Nullable ByteString shown) {
        ByteString value = VersionVectorMerge.visibleValue(row);
        if (value == null && shown != null) {
            keys.delete(row.getKey());
        } else if (value != null && !value.equals(shown)) {
            keys.put(row.getKey(), value);
        }
    }

    /** @param senderOrigin the origin that has sent exactly this row, and need not get it back; or 0 */
    SharedKeyRow store(SharedKeyRow old, Row next, long senderOrigin) {
        share.setSequence(share.getSequence() + 1);
        long listedMillis = PreexistingKeyClocks.listedMillis(share, next, nowMillis());
        return replace(old, old.changedTo(next, share.getSequence(), listedMillis), senderOrigin);
    }

    private SharedKeyRow replace(SharedKeyRow old, SharedKeyRow changed, long senderOrigin) {
        unlist(old);
        list(changed, senderOrigin, nowMillis());
        batch.put(
                ColumnFamily.META,
                rows.rowKey(changed.row().getKey()),
                changed.stored().toByteArray());
        return changed;
    }

    private long nowMillis() {
        return wallMillis == 0 ? TimeUnit.MICROSECONDS.toMillis(share.getClockMicros()) : wallMillis;
    }

    private void list(SharedKeyRow row, long senderOrigin, long nowMillis) {
        ByteString key = row.row().getKey();
        long sequence = row.stored().getSequence();
        add(Index.CHANGES, new Entry(sequence, key, senderOrigin));
        if (row.isDeletion()) {
            // The retention also counts from the deletion's clock, as VersionVectorMerge.withoutOldDeletions relies on
            // that.
            long clockMillis =
                    TimeUnit.MICROSECONDS.toMillis(row.row().getVersions(0).getClockMicros() + 999);
            add(Index.DELETIONS, new Entry(sequence, key, Math.max(nowMillis, clockMillis)));
            share.setDeletions(share.getDeletions() + 1);
        } else if (row.isConflict()) {
            add(Index.CONFLICTS, new Entry(0, key, 0));
            add(Index.NEW_CONFLICTS, new Entry(sequence, key, 0));
            add(Index.AGING_CONFLICTS, new Entry(row.firstListedMillis(), key, 0));
            share.setConflicts(share.getConflicts() + 1);
        }
    }

    private void unlist(SharedKeyRow row) {
        ByteString key = row.row().getKey();
        long sequence = row.stored().getSequence();
        if (row.exists()) {
            remove(Index.CHANGES, sequence, key);
        }
        if (row.isDeletion()) {
            remove(Index.DELETIONS, sequence, key);
            share.setDeletions(share.getDeletions() - 1);
        } else if (row.isConflict()) {
            remove(Index.CONFLICTS, 0, key);
            remove(Index.NEW_CONFLICTS, sequence, key);
            remove(Index.AGING_CONFLICTS, row.firstListedMillis(), key);
            share.setConflicts(share.getConflicts() - 1);
        }
    }

    private void add(Index index, Entry entry) {
        batch.put(ColumnFamily.META, rows.entryKey(index, entry.number(), entry.key()), ShareRows.entryValue(entry));
    }

    private void remove(Index index, long number, ByteString key) {
        batch.delete(ColumnFamily.META, rows.entryKey(index, number, key));
    }
}
