package io.lockstep.node.serve.upkeep;

/**
 * A measurement of the space on one of the disks that contain the data directory.
 *
 * @param holdsCopies whether each snapshot copies the state to this disk. That happens if {@code raft/} is on this
 *     disk, and the state is on another one
 * @param usedBytes the total size of all files on the disk, including those of other programs
 * @param freeBytes the free space that will be left after those copies
 * @param minFreeBytes the free space below which writes are refused; 0 for no limit
 */
public record DiskSpace(boolean holdsCopies, long usedBytes, long freeBytes, long minFreeBytes) {
    /** The old snapshot is deleted only when the new one is complete. */
    private static final int COPIES = 2;

    /**
     * Returns how much more space snapshots need at their peak, if they copy the state.
     *
     * @param storedBytes the size of all snapshots, including one that is being written or deleted
     */
    static long neededForCopies(long stateBytes, long newestSnapshotBytes, long storedBytes) {
        return Math.max(0, stateBytes + Math.max(stateBytes, newestSnapshotBytes) - storedBytes);
    }

    /** How much more may be used before writes are refused. It is negative once they are. */
    public long spareBytes() {
        return freeBytes - minFreeBytes;
    }

    /** How much the state may grow before writes are refused. */
    long spareStateBytes() {
        return holdsCopies ? Math.floorDiv(spareBytes(), COPIES) : spareBytes();
    }

    String name() {
        return holdsCopies ? "the disk of its raft/ folder" : "its disk";
    }
}
