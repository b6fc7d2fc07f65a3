package io.lockstep.node.raft.conversion;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.log.GuardedLogStorage;
import io.lockstep.node.raft.log.SegmentLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.LongStream;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;

/** Writes a log in RocksDB as the releases did: with JRaft's storage, and with their options that shape the files. */
public final class OldLog implements AutoCloseable {
    static {
        RocksDB.loadLibrary();
        Properties named = new Properties();
        named.setProperty("track_and_verify_wals_in_manifest", "true");
        StorageOptionsFactory.registerRocksDBOptions(
                RocksDBLogStorage.class,
                DBOptions.getDBOptionsFromProps(named)
                        .setCreateIfMissing(true)
                        .setCreateMissingColumnFamilies(true)
                        .setAllowFAllocate(false));
        StorageOptionsFactory.registerRocksDBColumnFamilyOptions(
                RocksDBLogStorage.class,
                new ColumnFamilyOptions()
                        .setCompressionType(CompressionType.NO_COMPRESSION)
                        .setWriteBufferSize(16 << 20));
    }

    final RocksDBLogStorage storage;

    OldLog(Path directory) throws IOException {
        RaftOptions raft = new RaftOptions();
        raft.setOpenStatistics(false);
        storage = new RocksDBLogStorage(Files.createDirectories(directory).toString(), raft);
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId("old");
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(LogEntryV2CodecFactory.getInstance());
        assertThat(storage.init(options)).isTrue();
    }

    /** Opens or creates the log, appends these entries, and closes it. */
    public static void write(Path directory, List<LogEntry> entries) throws IOException {
        try (OldLog log = new OldLog(directory)) {
            log.append(entries);
        }
    }

    /** Moves the entries of a stopped member from its segments into RocksDB. */
    public static void replaceSegments(Path directory) throws IOException, RaftStartException {
        GuardedLogStorage log = GuardedLogStorage.open(directory, () -> 0, 0, RaftMetrics.NONE, broken -> {});
        write(
                directory,
                LongStream.rangeClosed(log.getFirstLogIndex(), log.getLastLogIndex())
                        .mapToObj(log::getEntry)
                        .toList());
        log.shutdown();
        SegmentLog.delete(directory);
    }

    void append(List<LogEntry> entries) {
        assertThat(storage.appendEntries(entries)).isEqualTo(entries.size());
    }

    @Override
    public void close() {
        storage.shutdown();
    }
}
