package io.lockstep.node.state.share;

import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.ShareOrBuilder;

/**
 * Assigns clocks to keys that existed before their prefix was shared, except in stored log entries below feature level
 * 4. Nobody knows when such a key was written, so it ranks below every write. It may still be the newer version, so the
 * rule NEWEST never drops it.
 */
final class PreexistingKeyClocks {
    /**
     * A site that joins with {@code --merge} ranks lowest, so that its keys never replace those visible at its peers.
     */
    private static final long MERGED_MICROS = 1;

    private static final long OWN_MICROS = 2;

    private PreexistingKeyClocks() {}

    static long clockOf(Join join) {
        return join.getKeys() == Join.Keys.MERGE ? MERGED_MICROS : OWN_MICROS;
    }

    /** Returns the time from which the retention counts for the versions that this row has just hidden. */
    static long listedMillis(ShareOrBuilder share, Row row, long nowMillis) {
        boolean stays = SiteRollbackDetector.isEnabled(share)
                && VersionVectorMerge.differing(row).stream()
                        .anyMatch(version -> version.getClockMicros() <= OWN_MICROS);
        return stays ? Long.MAX_VALUE : nowMillis;
    }
}
