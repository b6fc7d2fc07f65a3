package io.lockstep.node.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Where and how the leader archives the cluster's changes. Start from {@link #at}. See docs/operate/archive.md.
 *
 * @param url a folder, or {@code s3://BUCKET/PREFIX}, which needs the artifact {@code lockstep-s3}
 * @param retention how far back the archive can be restored; at least an hour
 * @param keyFile the keys that encrypt the archive; if empty, it is not encrypted
 * @param interval how often the newest changes are added; 100 ms to a minute
 */
public record ArchiveSettings(String url, Duration retention, Optional<Path> keyFile, Duration interval) {
    public ArchiveSettings {
        if (url.isBlank()) {
            throw ConfigException.of(Settings.ARCHIVE.name(), url, "is empty: give a folder, or s3://BUCKET/PREFIX");
        }
        Settings.ARCHIVE_RETENTION.check(retention);
        Settings.ARCHIVE_INTERVAL.check(interval);
    }

    /** Returns the default settings for an archive at this URL. */
    public static ArchiveSettings at(String url) {
        return new ArchiveSettings(
                url, Settings.ARCHIVE_RETENTION.standard(), Optional.empty(), Settings.ARCHIVE_INTERVAL.standard());
    }

    public ArchiveSettings withRetention(Duration window) {
        return new ArchiveSettings(url, window, keyFile, interval);
    }

    public ArchiveSettings withKeyFile(Path file) {
        return new ArchiveSettings(url, retention, Optional.of(file), interval);
    }

    public ArchiveSettings withInterval(Duration every) {
        return new ArchiveSettings(url, retention, keyFile, every);
    }
}
