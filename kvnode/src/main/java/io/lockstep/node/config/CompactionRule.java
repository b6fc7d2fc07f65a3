package io.lockstep.node.config;

import java.time.Duration;

/**
 * The setting for automatic compaction: etcd's {@code --auto-compaction-mode} and {@code --auto-compaction-retention}.
 */
public sealed interface CompactionRule {
    /** History is compacted only when a client asks. */
    record Off() implements CompactionRule {}

    /**
     * Keeps history for at least {@code retention}. Compacts every hour, or once per retention period if that is
     * shorter.
     */
    record Periodic(Duration retention) implements CompactionRule {}

    /** Keeps the newest {@code count} revisions, and compacts older ones every five minutes. */
    record KeepRevisions(long count) implements CompactionRule {}

    /**
     * @param mode {@code periodic} or {@code revision}
     * @param text in periodic mode, a number of hours or a duration such as {@code 30m}; in revision mode, a number of
     *     revisions. 0 turns automatic compaction off
     * @throws ConfigException if the text is not valid for the mode
     */
    static CompactionRule of(String mode, String text) {
        String setting = Settings.AUTO_COMPACTION_RETENTION.name();
        String retention = text.isBlank() ? "0" : text.strip();
        if (mode.equals("revision")) {
            long count = ValueKind.whole(setting, retention);
            if (count < 0) {
                throw ConfigException.of(setting, count, "is not a number of revisions from 0 up");
            }
            return count == 0 ? new Off() : new KeepRevisions(count);
        }
        Duration time = retention.matches("\\d{1,18}")
                ? Duration.ofHours(Math.min(Long.parseLong(retention), 999_999))
                : ValueKind.duration(setting, retention);
        return time.isZero() ? new Off() : new Periodic(time);
    }
}
