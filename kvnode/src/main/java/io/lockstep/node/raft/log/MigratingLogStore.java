package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.RaftOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the log in the format that it finds in the log directory, which is either RocksDB or segment files. It
 * migrates a log from RocksDB to segments as soon as that is allowed. A new log starts in RocksDB, because the cluster
 * may have members that run an older release. The methods are documented in {@link StoredLog}.
 *
 * <p>The methods that modify the log take a lock, because two threads call them: JRaft's log thread changes the log,
 * and a background thread continues the migration between appends.
 */
final class MigratingLogStore {
    private static final Logger LOG = LoggerFactory.getLogger(MigratingLogStore.class);

    private final Path directory;
    private final LoggedConfigurations configurations;
    private final LogFormatMigration migration;

    /** Keeps the old log open while another thread reads it. */
    private final ReadWriteLock replacing = new ReentrantReadWriteLock();

    /** Replaced under the write lock. */
    private volatile StoredLog log;

    /** Set before JRaft starts, like the next one. */
    private BooleanSupplier allowsSegments = () -> false;

    private LongSupplier spareBytes = () -> 0;

    MigratingLogStore(Path directory, SyncWatermark watermark, String groupId, RaftOptions options) throws IOException {
        this.directory = directory;
        this.migration = new LogFormatMigration(directory);
        this.log = open(directory, watermark.index(), groupId, options);
        try {
            checkTerm(watermark);
            this.configurations = new LoggedConfigurations(log.configurations());
        } catch (IOException e) {
            log.close();
            throw e;
        }
    }

    private void checkTerm(SyncWatermark watermark) throws IOException {
        LogEntry found;
        try {
            found = watermark.term() == 0 ? null : log.read(watermark.index());
        } catch (DamagedLogException unreadable) {
            return; // a later check decides whether the member needs this entry
        }
        if (found != null && found.getId().getTerm() != watermark.term()) {
            throw new DamagedLogException("entry " + watermark.index() + " in " + directory + " is of term "
                    + found.getId().getTerm() + ", but one of term " + watermark.term()
                    + " had replaced it: its tail is lost");
        }
    }

    private static StoredLog open(Path directory, long marked, String groupId, RaftOptions options) throws IOException {
        if (!RocksLog.isIn(directory)) {
            if (!Segment.numbersIn(directory).isEmpty()) {
                return SegmentLog.open(directory, marked, SegmentLog.SEGMENT_BYTES);
            }
            // A new RocksDB would hide the segments if somebody puts them back.
            if (marked > 0) {
                throw new DamagedLogException(directory + " has lost its files, which held entries up to " + marked);
            }
        }
        return new RocksLog(directory, marked, groupId, options);
    }

    void useSegments(BooleanSupplier allowed, LongSupplier spare) {
        spareBytes = spare;
        allowsSegments = allowed;
    }

    /**
     * Finishes a migration that a crash has interrupted. Call it only when the log has passed {@link StartupLogChecks}.
     */
    void removeLeftovers() throws IOException {
        if (log instanceof SegmentLog) {
            RocksLog.delete(directory);
        }
    }

    LoggedConfigurations configurations() {
        return configurations;
    }

    private interface Reading<T, E extends Exception> {
        T from(StoredLog log) throws E;
    }

    private <T, E extends Exception> T reading(Reading<T, E> reading) throws E {
        replacing.readLock().lock();
        try {
            return reading.from(log);
        } finally {
            replacing.readLock().unlock();
        }
    }

    long first() {
        return reading(StoredLog::first);
    }

    long last() {
        return reading(StoredLog::last);
    }

    @Nullable
    LogEntry read(long index) throws IOException {
        return reading(stored -> Optional.ofNullable(stored.read(index))).orElse(null);
    }

    long bytes(long after, long last) {
        return reading(stored -> stored.bytes(after, last));
    }

    synchronized void append(List<LogEntry> entries) throws IOException {
        log.append(entries);
        migrationStep(entries.size());
    }

    boolean isMigrating() {
        return log instanceof RocksLog && !migration.hasEnded() && allowsSegments.getAsBoolean();
    }

    String migrationStatus() {
        return migration.note();
    }

    /** @param appended how many entries were just added; the step copies that many more */
    synchronized void migrationStep(int appended) throws IOException {
        if (isMigrating() && log instanceof RocksLog old && old.first() <= old.last()) {
            SegmentLog copy = migration.step(old, appended, spareBytes);
            if (copy != null) {
                replace(old, copy);
            }
        }
    }

    private void replace(RocksLog old, SegmentLog copy) throws IOException {
        replacing.writeLock().lock();
        try {
            log = copy;
        } finally {
            replacing.writeLock().unlock();
        }
        old.close();
        RocksLog.delete(directory);
        LOG.debug("the Raft log has moved to segments, with the entries {} to {}", copy.first(), copy.last());
    }

    synchronized void cutBefore(long first) throws IOException {
        migration.discard();
        log.cutBefore(first);
    }

    synchronized void cutAfter(long last) throws IOException {
        migration.discard();
        log.cutAfter(last);
    }

    synchronized void restartAt(long next) throws IOException {
        migration.discard();
        log.restartAt(next);
    }

    synchronized void close() throws IOException {
        migration.end();
        log.close();
    }
}
