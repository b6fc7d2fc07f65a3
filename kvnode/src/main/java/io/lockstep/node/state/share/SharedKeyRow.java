package io.lockstep.node.state.share;

import com.google.protobuf.ByteString;
import io.lockstep.proto.log.StoredRow;
import io.lockstep.proto.log.StoredVersion;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Version;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The row of one shared key, with its versions and version vector, in complete and in stored form.
 *
 * @param row has no versions if the key has no row
 */
record SharedKeyRow(Row row, StoredRow stored) {
    /** Completes a stored row with the value of its key, which is null if the key is absent. */
    static SharedKeyRow of(ByteString key, StoredRow stored, @Nullable ByteString visible) {
        Row.Builder row = Row.newBuilder().setKey(key).addAllSeen(stored.getSeenList());
        for (StoredVersion each : stored.getVersionsList()) {
            Version version = each.getVersion();
            boolean lacksValue = each.getListedMillis() == 0 && visible != null && !stored.getInherited();
            row.addVersions(lacksValue ? version.toBuilder().setValue(visible).build() : version);
        }
        return new SharedKeyRow(row.build(), stored);
    }

    /** Returns the key's next row. Versions that were listed as a conflict before keep the time of that listing. */
    SharedKeyRow changedTo(Row next, long sequence, long nowMillis) {
        StoredRow.Builder changed = StoredRow.newBuilder().setSequence(sequence).addAllSeen(next.getSeenList());
        for (Version version : next.getVersionsList()) {
            StoredVersion.Builder each = StoredVersion.newBuilder();
            if (VersionVectorMerge.isEqual(version, next.getVersions(0))) {
                each.setVersion(version.toBuilder().clearValue());
            } else {
                long listedMillis = listedMillis(version);
                each.setVersion(version).setListedMillis(listedMillis == 0 ? Math.max(1, nowMillis) : listedMillis);
            }
            changed.addVersions(each);
        }
        return new SharedKeyRow(next, changed.build());
    }

    /** Returns the row in the form that a standby stores. */
    SharedKeyRow inherited() {
        StoredRow.Builder whole = stored.toBuilder().setInherited(true);
        for (int i = 0; i < row.getVersionsCount(); i++) {
            whole.getVersionsBuilder(i).setVersion(row.getVersions(i));
        }
        return new SharedKeyRow(row, whole.build());
    }

    /** Whether the row was inherited, and its key never got the visible version. Null stands for an absent key. */
    boolean isAheadOf(@Nullable ByteString shown) {
        return stored.getInherited() && !Objects.equals(VersionVectorMerge.visibleValue(row), shown);
    }

    boolean exists() {
        return row.getVersionsCount() > 0;
    }

    boolean isConflict() {
        return firstListedMillis() != 0;
    }

    /** Whether the row is a tombstone: it only records that its key was deleted. */
    boolean isDeletion() {
        return exists() && row.getVersions(0).getDeleted() && !isConflict();
    }

    /** Returns since when the version is listed as a conflict, or 0 if it is not. */
    long listedMillis(Version version) {
        for (StoredVersion each : stored.getVersionsList()) {
            if (VersionVectorMerge.isSame(each.getVersion(), version)) {
                return each.getListedMillis();
            }
        }
        return 0;
    }

    /** Returns since when the row is a conflict, or 0 if it is none. */
    long firstListedMillis() {
        long first = 0;
        for (StoredVersion each : stored.getVersionsList()) {
            if (each.getListedMillis() != 0 && (first == 0 || each.getListedMillis() < first)) {
                first = each.getListedMillis();
            }
        }
        return first;
    }
}
