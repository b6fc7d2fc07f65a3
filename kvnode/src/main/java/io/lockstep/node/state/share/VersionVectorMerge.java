package io.lockstep.node.state.share;

import com.google.protobuf.ByteString;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Version;
import io.lockstep.proto.share.VersionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies writes and merges to the row of one key, which is a multi-value register with a version vector. All methods
 * are pure functions.
 *
 * <p><b>Problem.</b> Two sites hold different versions of a key. Either one replaced the other, or they were written
 * concurrently. Clocks can't tell these cases apart.
 *
 * <p><b>Rule.</b> A row holds the versions that nobody has replaced, and a version vector ({@code seen}): for each
 * origin, the highest number that the row has seen. A version that a row has seen but does not hold was replaced, so a
 * merge drops it. All others stay.
 *
 * <p><b>Example.</b> Both sites have a1. Site a writes a2, and has {a2} with the vector a:2. Site b writes b1, and has
 * {b1} with the vector a:1 b:1. Neither has seen the other's version, so the merge is {a2, b1}, a conflict. A third
 * site that still has {a1} loses a1 in a merge with either of them.
 *
 * <p><b>Why sites converge.</b> The merge is commutative, associative and idempotent. The other rules only remove
 * hidden versions and leave the version vector alone, which looks like a replacement to every other site. No rule
 * removes the version with the highest clock, so a row never becomes empty.
 */
final class VersionVectorMerge {
    /** The order of a row's versions. The first one is visible. */
    static final Comparator<Version> NEWEST_FIRST = Comparator.comparingLong(Version::getClockMicros)
            .thenComparing(Version::getOrigin, Long::compareUnsigned)
            .thenComparingLong(Version::getNumber)
            .reversed();

    private VersionVectorMerge() {}

    /**
     * Rule 1: a write replaces the visible version and hidden ones with the same content. The other hidden versions
     * stay, because the writer has not seen them.
     */
    static Row write(Row row, Version written) {
        return replace(row, written, differing(row));
    }

    /** A resolution replaces all versions. */
    static Row resolve(Row row, Version written) {
        return replace(row, written, List.of());
    }

    private static Row replace(Row row, Version written, List<Version> staying) {
        List<Version> versions = new ArrayList<>(staying);
        versions.add(written);
        return rowOf(row.getKey(), versions, highest(row.getSeenList(), List.of(idOf(written))));
    }

    /** Rule 3: a version stays if both rows hold it, or if the other row has not seen it. */
    static Row merge(Row ours, Row theirs) {
        List<Version> kept = new ArrayList<>();
        for (Version version : ours.getVersionsList()) {
            if (holds(theirs, version) || !hasSeen(theirs, version)) {
                kept.add(version);
            }
        }
        for (Version version : theirs.getVersionsList()) {
            if (!hasSeen(ours, version)) {
                kept.add(version);
            }
        }
        if (kept.isEmpty()) {
            // Each row claims to have replaced the other, which only a damaged site can cause. Nothing is dropped then.
            kept.addAll(ours.getVersionsList());
            kept.addAll(theirs.getVersionsList());
        }
        return rowOf(ours.getKey(), kept, highest(ours.getSeenList(), theirs.getSeenList()));
    }

    /**
     * Rule 5: drops hidden deletions that are older than the visible version by more than the retention. The site that
     * wrote the visible version may already have removed their tombstones, and then they are no conflict.
     */
    static Row withoutOldDeletions(Row row, long retentionMillis) {
        long oldestMicros = row.getVersions(0).getClockMicros() - TimeUnit.MILLISECONDS.toMicros(retentionMillis);
        return without(row, version -> version.getDeleted() && version.getClockMicros() < oldestMicros);
    }

    /** Rule 7: keeps as many of the newest hidden versions as the bounds on their number and bytes allow. */
    static Row bounded(Row row) {
        long bytes = 0;
        for (int hidden = 1; hidden < row.getVersionsCount(); hidden++) {
            bytes += row.getVersions(hidden).getValue().size();
            if (hidden > ShareLimits.MAX_HIDDEN_VERSIONS || bytes > ShareLimits.MAX_HIDDEN_BYTES) {
                return withVersions(row, row.getVersionsList().subList(0, hidden));
            }
        }
        return row;
    }

    /** Removes the hidden versions that match. */
    static Row without(Row row, Predicate<Version> dropped) {
        if (row.getVersionsCount() == 1) {
            return row;
        }
        List<Version> versions = new ArrayList<>(row.getVersionsList());
        versions.subList(1, versions.size()).removeIf(dropped);
        return withVersions(row, versions);
    }

    /** Returns the hidden versions that differ from the visible one. The row is a conflict if there are any. */
    static List<Version> differing(Row row) {
        return row.getVersionsCount() < 2
                ? List.of()
                : row.getVersionsList().stream()
                        .filter(version -> !isEqual(version, row.getVersions(0)))
                        .toList();
    }

    static boolean isEqual(Version one, Version other) {
        return one.getDeleted() == other.getDeleted() && one.getValue().equals(other.getValue());
    }

    static boolean isSame(Version one, Version other) {
        return one.getOrigin() == other.getOrigin() && one.getNumber() == other.getNumber();
    }

    /** Returns the value that readers of the key see, or null if the key is absent. */
    static @Nullable ByteString visibleValue(Row row) {
        return row.getVersionsCount() == 0 || row.getVersions(0).getDeleted()
                ? null
                : row.getVersions(0).getValue();
    }

    /** Whether the row has these versions and no others, in any order. */
    static boolean hasExactly(Row row, List<VersionId> ids) {
        return row.getVersionsCount() > 0
                && ids.size() == row.getVersionsCount()
                && row.getVersionsList().stream().map(VersionVectorMerge::idOf).allMatch(ids::contains);
    }

    static boolean hasSeen(Row row, Version version) {
        return row.getSeenList().stream()
                .anyMatch(seen -> seen.getOrigin() == version.getOrigin() && seen.getNumber() >= version.getNumber());
    }

    private static boolean holds(Row row, Version version) {
        return row.getVersionsList().stream().anyMatch(held -> isSame(held, version));
    }

    static VersionId idOf(Version version) {
        return id(version.getOrigin(), version.getNumber());
    }

    static VersionId id(long origin, long number) {
        return VersionId.newBuilder().setOrigin(origin).setNumber(number).build();
    }

    private static Collection<VersionId> highest(List<VersionId> some, List<VersionId> others) {
        Map<Long, VersionId> byOrigin = new TreeMap<>(Long::compareUnsigned);
        some.forEach(id -> byOrigin.put(id.getOrigin(), id));
        for (VersionId id : others) {
            byOrigin.merge(id.getOrigin(), id, (one, other) -> one.getNumber() >= other.getNumber() ? one : other);
        }
        return byOrigin.values();
    }

    private static Row rowOf(ByteString key, List<Version> versions, Collection<VersionId> seen) {
        versions.sort(NEWEST_FIRST);
        return Row.newBuilder()
                .setKey(key)
                .addAllVersions(versions)
                .addAllSeen(seen)
                .build();
    }

    private static Row withVersions(Row row, List<Version> versions) {
        return row.toBuilder().clearVersions().addAllVersions(versions).build();
    }
}
