package io.lockstep.node.state.share;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.share.ShareRows.Entry;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.LargeValues;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Share;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs one bounded step of a prefix's {@link PendingShareMaintenance}. It removes old hidden versions and tombstones,
 * and also adopts or discards the keys that existed before the prefix was shared. Apply thread only.
 */
final class ShareGarbageCollector {
    private final RowReader reader;
    private final SharedPrefixWriter prefix;

    ShareGarbageCollector(RowReader reader, SharedPrefixWriter prefix) {
        this.reader = reader;
        this.prefix = prefix;
    }

    void step() {
        if (due().hasKeysWithoutRows()) {
            treatKeysWithoutRows();
        }
        dropOldVersions();
        forgetOldDeletions();
    }

    private PendingShareMaintenance due() {
        return new PendingShareMaintenance(prefix.rows(), prefix.share().build(), prefix.wallMillis());
    }

    /** Adopts the next pre-existing keys, or discards them if the site has joined as a copy. */
    private void treatKeysWithoutRows() {
        Share.Builder share = prefix.share();
        Map<ByteString, byte[]> keys = new LinkedHashMap<>();
        ByteString next = nextKeys(keys);
        for (Map.Entry<ByteString, byte[]> stored : keys.entrySet()) {
            ByteString key = stored.getKey();
            if (prefix.rows().hasRow(key)) {
                continue;
            }
            if (share.getStage() == Share.Stage.ADOPTING) {
                prefix.adopt(key, ShareRows.valueIn(stored.getValue()));
            } else {
                prefix.discard(key);
            }
        }
        if (next == null) {
            share.setStage(Share.Stage.READY).clearNextKey().clearCopied();
        } else {
            share.setNextKey(next);
        }
    }

    /** Collects the keys of one step. Returns the key after them, or null if there is none. */
    private @Nullable ByteString nextKeys(Map<ByteString, byte[]> keys) {
        Share.Builder share = prefix.share();
        ByteString from = share.getNextKey().isEmpty() ? share.getPrefix() : share.getNextKey();
        long bytes = 0;
        try (Cursor rows =
                reader.cursor(ColumnFamily.CURRENT, from.toByteArray(), SharedPrefixLookup.end(share.getPrefix()))) {
            for (; rows.valid(); rows.next()) {
                ByteString key = ByteString.copyFrom(rows.key());
                if (keys.size() >= ShareLimits.STEP_ROWS || bytes >= ShareLimits.STEP_BYTES) {
                    return key;
                }
                byte[] stored = LargeValues.whole(reader, rows.value());
                keys.put(key, stored);
                bytes += stored.length;
            }
        }
        return null;
    }

    private void dropOldVersions() {
        PendingShareMaintenance due = due();
        for (Entry conflict : due.oldConflicts(ShareLimits.STEP_ROWS)) {
            SharedKeyRow old = prefix.rows().row(conflict.key());
            Row next = VersionVectorMerge.without(
                    old.row(), version -> old.listedMillis(version) != 0 && due.isOld(old.listedMillis(version)));
            prefix.store(old, next, 0);
            if (prefix.isStepFull()) {
                return;
            }
        }
    }

    private void forgetOldDeletions() {
        for (Entry deletion : due().oldDeletions(ShareLimits.STEP_ROWS)) {
            prefix.forget(deletion.key());
            // Advance the hybrid clock. The key's next write must be newer than the deletion by more than the
            // retention, whichever member's clock it carries.
            prefix.observe(TimeUnit.MILLISECONDS.toMicros(prefix.wallMillis()));
            if (prefix.isStepFull()) {
                return;
            }
        }
    }
}
