package io.lockstep.node.serve.upkeep;

import io.lockstep.node.state.apply.StateSizes;
import io.lockstep.proto.text.ByteSize;

/**
 * Describes how much space a member uses, and how close it is to the limit at which it refuses writes.
 *
 * @param quotaBytes 0 if there is no quota
 * @param disk the fullest disk
 */
public record SpaceUse(StateSizes sizes, long quotaBytes, DiskSpace disk, long revision) {
    /**
     * At this usage or above, a warning is given if history makes up at least a fifth of the state and no retention
     * setting on this member compacts it.
     */
    static final int EARLY_PERCENT = 50;

    /** From this usage on, there is always a warning, as in docs/alert-rules.yaml. */
    private static final int LATE_PERCENT = 80;

    /** If the state takes less than a tenth of the used space, other files are considered to be what fills the disk. */
    private static final int SMALL_PART = 10;

    /** How this member's history is compacted. */
    public enum Compaction {
        BY_HAND,
        BY_RETENTION,
        BY_SOURCE
    }

    /** The size at which writes are refused. */
    long limitBytes() {
        long ofDisk = sizes.totalBytes() + Math.max(0, disk.spareStateBytes());
        return Math.max(1, quotaBytes > 0 ? Math.min(quotaBytes, ofDisk) : ofDisk);
    }

    long percent() {
        return 100 * sizes.totalBytes() / limitBytes();
    }

    /** Returns the warning to print after a member's name; empty if there is no reason for one. */
    String warning(long historyBytes, Compaction compaction) {
        long total = sizes.totalBytes();
        boolean pilesUp = compaction != Compaction.BY_RETENTION && historyBytes >= total / 5;
        if (percent() < (pilesUp ? EARLY_PERCENT : LATE_PERCENT)) {
            return "";
        }
        boolean isQuota = limitBytes() == quotaBytes;
        if (!isQuota && total < disk.usedBytes() / SMALL_PART) {
            return filledByOthers(historyBytes, compaction);
        }
        String advice = historyBytes >= total / 20 ? toFreeHistory(compaction) : toGainSpace(isQuota, compaction);
        return "has used " + percent() + " % of "
                + (isQuota ? "its quota" : "the space that " + disk.name() + " allows") + " ("
                + ByteSize.of(total) + " of " + ByteSize.of(limitBytes()) + "), and about "
                + ByteSize.of(Math.min(total, historyBytes)) + " of that is history: " + advice;
    }

    private String filledByOthers(long historyBytes, Compaction compaction) {
        long shortBytes = Math.max(0, -disk.spareBytes());
        boolean compactionHelps = historyBytes > shortBytes + Math.max(disk.minFreeBytes(), sizes.totalBytes() / 20);
        return "is short of space on " + disk.name() + ", where other files take most of the "
                + ByteSize.of(disk.usedBytes()) + " in use (its state has " + ByteSize.of(sizes.totalBytes())
                + "): delete files outside the data directory, or enlarge the disk"
                + (compactionHelps
                        ? "; about " + ByteSize.of(historyBytes) + " of the state is history: "
                                + toFreeHistory(compaction)
                        : "");
    }

    private String toFreeHistory(Compaction compaction) {
        String command = "\"kv compact " + revision + "\" discards it for good";
        return switch (compaction) {
            case BY_HAND ->
                command
                        + ", and the setting --auto-compaction-retention 72h keeps only three days, counted from when it is set";
            case BY_RETENTION -> command + ", and a lower --auto-compaction-retention keeps less";
            case BY_SOURCE -> "compact at the site that leads, or set a short --auto-compaction-retention there";
        };
    }

    private String toGainSpace(boolean isQuota, Compaction compaction) {
        // A deletion copies the value into the history, so it takes space until it is compacted.
        String advice = (isQuota ? "raise --quota-backend-bytes" : "enlarge the disk") + ", or delete keys"
                + (compaction == Compaction.BY_SOURCE ? " at the site that leads" : "") + " and compact after each "
                + ByteSize.of(Math.max(limitBytes() / 100, (limitBytes() - sizes.totalBytes()) / 4));
        return sizes.removedBytes() >= sizes.totalBytes() / 20
                ? "\"kv defrag --cluster --command-timeout 10m\" frees what is compacted; if that is too little, "
                        + advice
                : advice;
    }
}
