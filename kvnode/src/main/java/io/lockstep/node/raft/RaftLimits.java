package io.lockstep.node.raft;

/**
 * The limits of the Raft group. To get other limits, start from {@link #DEFAULTS} and change the values that differ.
 *
 * @param maxEntryBytes the size of the largest log entry that may be proposed
 * @param maxLogMemoryBytes the limit on the total size of the entries that are kept in memory until they are durable
 *     and applied. Beyond this limit, proposals fail because the member is busy
 * @param snapshotLogBytes a snapshot is saved whenever the log has grown by this many bytes
 * @param snapshotEntries a snapshot is saved whenever the log has grown by this many entries, unless the byte limit is
 *     reached first
 * @param truncationLagEntries how many entries stay in the log although a snapshot already covers them
 * @param truncationLagBytes the limit on the total size of the entries that stay in the log in this way
 * @param maxPendingCalls how many requests may be in flight to one peer on one lane (a stream for one kind of traffic).
 *     Further requests are refused at once
 */
public record RaftLimits(
        int maxEntryBytes,
        long maxLogMemoryBytes,
        long snapshotLogBytes,
        long snapshotEntries,
        long truncationLagEntries,
        long truncationLagBytes,
        int maxPendingCalls) {
    /** The limit on the bytes of entries in one AppendEntries request. The last entry may exceed it by any amount. */
    public static final int MAX_BODY_BYTES = 1 << 20;

    public static final int SNAPSHOT_CHUNK_BYTES = 1 << 20;

    public static final RaftLimits DEFAULTS =
            new RaftLimits(16 << 20, 64L << 20, 256L << 20, 500_000, 10_000, 128L << 20, 4_096);

    public RaftLimits {
        requirePositive("maxEntryBytes", maxEntryBytes);
        requirePositive("maxLogMemoryBytes", maxLogMemoryBytes);
        requirePositive("snapshotLogBytes", snapshotLogBytes);
        requirePositive("snapshotEntries", snapshotEntries);
        requirePositive("maxPendingCalls", maxPendingCalls);
        if (truncationLagEntries < 0) {
            throw new IllegalArgumentException(
                    "truncationLagEntries " + truncationLagEntries + ": must not be negative");
        }
    }

    public RaftLimits withMaxEntryBytes(int bytes) {
        return new RaftLimits(
                bytes,
                maxLogMemoryBytes,
                snapshotLogBytes,
                snapshotEntries,
                truncationLagEntries,
                truncationLagBytes,
                maxPendingCalls);
    }

    public RaftLimits withSnapshotsEvery(long logBytes, long entries) {
        return new RaftLimits(
                maxEntryBytes,
                maxLogMemoryBytes,
                logBytes,
                entries,
                truncationLagEntries,
                truncationLagBytes,
                maxPendingCalls);
    }

    public RaftLimits withTruncationLag(long entries) {
        return new RaftLimits(
                maxEntryBytes,
                maxLogMemoryBytes,
                snapshotLogBytes,
                snapshotEntries,
                entries,
                truncationLagBytes,
                maxPendingCalls);
    }

    public RaftLimits withTruncationLagBytes(long bytes) {
        return new RaftLimits(
                maxEntryBytes,
                maxLogMemoryBytes,
                snapshotLogBytes,
                snapshotEntries,
                truncationLagEntries,
                bytes,
                maxPendingCalls);
    }

    private static void requirePositive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " " + value + ": must be positive");
        }
    }
}
