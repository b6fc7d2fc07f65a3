package io.lockstep.node.state.share;

import io.lockstep.proto.share.SharedWriteLimit;
import java.util.concurrent.TimeUnit;

/** The bounds of shared prefixes. They decide the outcome of commands, so they are the same on every member. */
public final class ShareLimits {
    static final int MAX_PREFIXES = 16;
    static final int MAX_PREFIX_BYTES = 1_024;
    static final int MAX_PEERS = 7;
    static final int MAX_ENDPOINTS = 16;
    static final int MAX_ENDPOINT_CHARS = 512;

    /** How many earlier origins and expelled peers a record remembers. Any older one counts as unknown. */
    static final int MAX_FORMER = 16;

    static final long DEFAULT_RETENTION_MILLIS = TimeUnit.DAYS.toMillis(7);
    static final long MAX_RETENTION_MILLIS = TimeUnit.DAYS.toMillis(3_650);
    static final long MAX_CLOCK_AHEAD_MILLIS = 60_000;

    /** The largest key and value of a write, together. */
    static final int MAX_WRITE_BYTES = SharedWriteLimit.MAX_BYTES;

    /** The most hidden versions of one key, and the most bytes of their values. The oldest ones are dropped. */
    static final int MAX_HIDDEN_VERSIONS = 16;

    static final int MAX_HIDDEN_BYTES = 8 << 20;

    /** The largest row. It covers the bounds above, and fits into a log entry, which has at least 16 MiB. */
    public static final int MAX_ROW_BYTES = 13 << 20;

    /** The limits of a page and of a list of conflicts. A row that exceeds the byte limit is sent alone. */
    static final int PAGE_ROWS = 1_000;

    static final int PAGE_BYTES = 1 << 20;

    /** The most index entries that one read scans, including those of rows that it skips. */
    static final int SCANNED_ROWS = 10_000;

    /** A merge or a garbage collection step ends once it has changed this many bytes, and the next one continues. */
    static final int STEP_BYTES = 16 << 20;

    static final int STEP_ROWS = 1_000;

    /** Above this many tombstones, those that all peers have confirmed are removed before the retention has passed. */
    static final long MANY_DELETIONS = 10_000_000;

    /** At this many tombstones, the site rejects further deletions from its clients. */
    static final long MAX_DELETIONS = 2 * MANY_DELETIONS;

    private ShareLimits() {}
}
