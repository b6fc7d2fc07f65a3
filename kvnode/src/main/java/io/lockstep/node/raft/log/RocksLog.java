package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import io.lockstep.node.state.storage.TornWalTailRepair;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log in JRaft's own format, which stores the entries in RocksDB. This format is used while the cluster's feature
 * level is below 4, because older releases can open it.
 */
final class RocksLog implements StoredLog {
    private static final Logger LOG = LoggerFactory.getLogger(RocksLog.class);

    /** RocksDB's file that names all others. */
    private static final String CURRENT = "CURRENT";

    private static final Pattern FILES =
            Pattern.compile("\\d+\\.(log|sst|dbtmp)|IDENTITY|LOCK|LOG.*|MANIFEST-.*|OPTIONS-.*|.*\\.entries");
    private static final long SIZE_SAMPLES = 64;

    private final RocksDBLogStorage log;
    private final LegacyLargeEntryFiles large;
    /** JRaft's copies of the configuration entries, from a column family of their own. */
    private final ConfigurationManager copies = new ConfigurationManager();

    /**
     * @param marked the last entry that is known to have been synced
     * @throws IOException if the log is damaged
     */
    RocksLog(Path directory, long marked, String groupId, RaftOptions options) throws IOException {
        RocksLogOptionsInstaller.register();
        removeTornAppend(directory, marked);
        large = new LegacyLargeEntryFiles(directory);
        log = new RocksDBLogStorage(directory.toString(), options);
        LogStorageOptions storageOptions = new LogStorageOptions();
        storageOptions.setGroupId(groupId);
        storageOptions.setConfigurationManager(copies);
        storageOptions.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        if (!log.init(storageOptions)) {
            throw new DamagedLogException(directory + " is damaged or in use (the lines above say why)");
        }
    }

    private static void removeTornAppend(Path directory, long marked) throws IOException {
        TornWalTailRepair.Outcome tail = TornWalTailRepair.removeTorn(directory, marked);
        if (tail.damage().isPresent()) {
            throw new DamagedLogException(tail.damage().get());
        }
        if (tail.removedBytes() > 0) {
            LOG.warn(GuardedLogStorage.TORN, tail.removedBytes());
        }
    }

    static boolean isIn(Path directory) {
        return Files.exists(directory.resolve(CURRENT));
    }

    /** Deletes a closed log. Its first step durably makes {@link #isIn} false; call it again after a crash. */
    static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(CURRENT));
        PosixFiles.sync(directory);
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                if (FILES.matcher(file.getFileName().toString()).matches()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public long first() {
        return log.getFirstLogIndex();
    }

    @Override
    public long last() {
        return Math.max(log.getLastLogIndex(), first() - 1);
    }

    @Override
    public @Nullable LogEntry read(long index) throws IOException {
        LogEntry stored = log.getEntry(index);
        LogEntry entry = stored == null ? null : large.load(stored);
        if (entry != null && entry.isCorrupted()) {
            throw new DamagedLogException("it does not match its checksum");
        }
        return entry;
    }

    /** Ignores copies of entries that are gone. A crash while JRaft truncates the log's tail can leave such a copy. */
    @Override
    public List<LogEntry> configurations() throws IOException {
        // ConfigurationManager exposes only its last entry, so take the entries off from the end.
        List<LogEntry> kept = new ArrayList<>();
        for (long index; (index = copies.getLastConfiguration().getId().getIndex()) > 0; ) {
            copies.truncateSuffix(index - 1);
            LogEntry entry = index < first() ? null : read(index);
            if (entry != null && entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                kept.add(0, entry);
            }
        }
        return kept;
    }

    @Override
    public long bytes(long after, long last) {
        long count = last - after;
        long samples = Math.min(count, SIZE_SAMPLES);
        long bytes = 0;
        for (long sample = 1; sample <= samples; sample++) {
            LogEntry entry = log.getEntry(after + count * sample / samples);
            bytes += entry == null ? 0 : LegacyLargeEntryFiles.dataBytes(entry);
        }
        return count <= 0 ? 0 : bytes * count / samples;
    }

    @Override
    public void append(List<LogEntry> entries) throws IOException {
        require(log.appendEntries(entries) == entries.size());
    }

    @Override
    public void cutBefore(long first) throws IOException {
        require(log.truncatePrefix(first));
        large.dropBefore(first);
    }

    @Override
    public void cutAfter(long last) throws IOException {
        require(log.truncateSuffix(last));
    }

    @Override
    public void restartAt(long next) throws IOException {
        if (next > last() + 1) {
            cutBefore(next);
            return;
        }
        require(log.reset(next));
        // JRaft leaves an entry at the next index: a placeholder of term 0, or an entry of the old log. After a crash
        // it would count as the last entry, and this member would vote for a candidate that lacks committed entries.
        cutAfter(next - 1);
        large.dropBefore(Long.MAX_VALUE);
    }

    private static void require(boolean done) throws IOException {
        if (!done) {
            throw new IOException("RocksDB has failed");
        }
    }

    @Override
    public void close() {
        log.shutdown();
    }
}
