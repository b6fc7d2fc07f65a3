package io.lockstep.node.state.share;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.Version;
import io.lockstep.proto.share.VersionId;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Checks that a page is well formed. It comes from another cluster, and must never stop this one. */
final class PullPageValidator {
    /** The end of the year 9999. Sums of such clocks can't overflow. */
    private static final long MAX_CLOCK_MICROS = 253_402_300_800_000_000L;

    private static final long MAX_SEQUENCE = 1L << 62;

    private final Share share;
    private final Page page;

    PullPageValidator(Share share, Page page) {
        this.share = share;
        this.page = page;
    }

    /** @throws KvException.Rejected SHARE_REFUSED */
    void requireWellFormed() {
        require(page.getAfter() <= page.getUpTo() && page.getUpTo() < MAX_SEQUENCE, "it ends before it begins");
        require(page.getRowsCount() <= ShareLimits.PAGE_ROWS, "it has too many rows");
        require(page.getSequencesCount() == 0 || hasSequences(), "its sequence numbers don't fit its rows");
        Set<ByteString> keys = new TreeSet<>(SharedPrefixLookup::compare);
        for (Row row : page.getRowsList()) {
            String fault = keys.add(row.getKey()) ? faultOf(row) : "comes twice";
            if (fault != null) {
                throw malformed("the row of " + ShareErrorMessages.shellWord(row.getKey()) + " " + fault);
            }
        }
    }

    private boolean hasSequences() {
        List<Long> sequences = page.getSequencesList();
        return sequences.size() == page.getRowsCount()
                && Comparators.isInStrictOrder(sequences, Long::compare)
                && sequences.get(0) > page.getAfter()
                && sequences.get(sequences.size() - 1) <= page.getUpTo();
    }

    private @Nullable String faultOf(Row row) {
        List<Version> versions = row.getVersionsList();
        if (!row.getKey().startsWith(share.getPrefix())) {
            return "is not below the prefix";
        }
        if (row.getSerializedSize() > ShareLimits.MAX_ROW_BYTES) {
            return "is too large";
        }
        if (versions.isEmpty() || versions.size() > 1 + ShareLimits.MAX_HIDDEN_VERSIONS) {
            return "has " + versions.size() + " versions";
        }
        if (!Comparators.isInStrictOrder(versions, VersionVectorMerge.NEWEST_FIRST)
                || !Comparators.isInStrictOrder(
                        row.getSeenList(), Comparator.comparing(VersionId::getOrigin, Long::compareUnsigned))) {
            return "is out of order";
        }
        if (versions.stream().map(VersionVectorMerge::idOf).distinct().count() < versions.size()
                || !versions.stream()
                        .allMatch(version -> isValid(version) && VersionVectorMerge.hasSeen(row, version))) {
            return "has an invalid version";
        }
        return row.getSeenList().stream().anyMatch(this::isUnwritten)
                ? "names a write that this site never made"
                : null;
    }

    private static boolean isValid(Version version) {
        return version.getOrigin() != 0
                && version.getNumber() > 0
                && version.getClockMicros() >= 0
                && version.getClockMicros() < MAX_CLOCK_MICROS
                && SharePeerLists.isName(version.getSite())
                && (!version.getDeleted() || version.getValue().isEmpty());
    }

    private boolean isUnwritten(VersionId seen) {
        return seen.getOrigin() == share.getOrigin() && seen.getNumber() > share.getSequence();
    }

    private void require(boolean isRight, String fault) {
        if (!isRight) {
            throw malformed(fault);
        }
    }

    private KvException.Rejected malformed(String fault) {
        return ShareErrorMessages.refused("site " + page.getSite() + " has sent a malformed page, as " + fault
                + ": check that it runs a released version of Lockstep, and see its log");
    }
}
