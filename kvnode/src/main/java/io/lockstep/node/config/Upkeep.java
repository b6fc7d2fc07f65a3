package io.lockstep.node.config;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The settings for a node's automatic maintenance: limits on space, compaction, the check for corruption, the
 * archive and the handover by a slow leader. Start from {@link #DEFAULT}.
 *
 * @param quotaBytes the maximum size of the state on disk and in memory, above which writes are refused. Here 0 means
 *     unlimited, whereas {@code --quota-backend-bytes 0} means the default of 8 GiB
 * @param minFreeBytes the free space that the disk of the data directory must keep; 0 turns the check off. If empty,
 *     the smaller of 256 MiB and a twentieth of the disk
 * @param corruptCheckInterval how often the leader compares the members' states; zero for never
 * @param archive where the leader archives all changes; empty for nowhere
 * @param slowLeaderHandover whether this member hands over leadership if another voter would commit much faster
 */
public record Upkeep(
        long quotaBytes,
        OptionalLong minFreeBytes,
        CompactionRule compaction,
        Duration corruptCheckInterval,
        Optional<ArchiveSettings> archive,
        boolean slowLeaderHandover) {
    public static final Upkeep DEFAULT = new Upkeep(
            Settings.QUOTA_BACKEND_BYTES.standard(),
            OptionalLong.empty(),
            new CompactionRule.Off(),
            Settings.CORRUPT_CHECK_TIME.standard(),
            Optional.empty(),
            Settings.SLOW_LEADER_HANDOVER.standard());

    private static final long DEFAULT_FREE_BYTES = 256L << 20;
    private static final int DEFAULT_FREE_PART = 20;

    public Upkeep {
        Settings.QUOTA_BACKEND_BYTES.check(quotaBytes);
        Settings.MIN_FREE_BYTES.check(minFreeBytes.orElse(0));
    }

    /** Returns the free space that a disk of the given size must keep. */
    public long minFreeBytes(long diskBytes) {
        return minFreeBytes.orElse(Math.min(DEFAULT_FREE_BYTES, diskBytes / DEFAULT_FREE_PART));
    }

    /** Returns a copy with another quota. 0 means unlimited, unlike in {@code --quota-backend-bytes}. */
    public Upkeep withQuotaBytes(long bytes) {
        return new Upkeep(bytes, minFreeBytes, compaction, corruptCheckInterval, archive, slowLeaderHandover);
    }

    public Upkeep withMinFreeBytes(long bytes) {
        return new Upkeep(
                quotaBytes, OptionalLong.of(bytes), compaction, corruptCheckInterval, archive, slowLeaderHandover);
    }

    public Upkeep withCompaction(CompactionRule rule) {
        return new Upkeep(quotaBytes, minFreeBytes, rule, corruptCheckInterval, archive, slowLeaderHandover);
    }

    public Upkeep withCorruptCheckInterval(Duration interval) {
        return new Upkeep(quotaBytes, minFreeBytes, compaction, interval, archive, slowLeaderHandover);
    }

    public Upkeep withSlowLeaderHandover(boolean enabled) {
        return new Upkeep(quotaBytes, minFreeBytes, compaction, corruptCheckInterval, archive, enabled);
    }

    public Upkeep withArchive(ArchiveSettings settings) {
        return new Upkeep(
                quotaBytes, minFreeBytes, compaction, corruptCheckInterval, Optional.of(settings), slowLeaderHandover);
    }
}
