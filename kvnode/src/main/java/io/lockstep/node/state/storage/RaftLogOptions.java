package io.lockstep.node.state.storage;

import io.lockstep.node.base.admission.MemoryPlan;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.WALRecoveryMode;

/**
 * The options of the RocksDB that holds the Raft log. The package {@code raft} passes them to JRaft, which owns and
 * closes them.
 *
 * <p>RocksDB's default recovery (point in time) silently drops all synced records after a damaged one, which loses
 * acknowledged writes. These options tolerate only a record that is cut off by the end of the file. The manifest also
 * tracks the WAL files, so a missing or shortened one is an error. {@link TornWalTailRepair} repairs other effects of a power
 * cut on the last record before the log is opened.
 */
public final class RaftLogOptions {
    private static final long MEMTABLE_BYTES =
            Math.min(16L << 20, MemoryPlan.ofThisProcess().storageBytes() / 16);
    private static final int MEMTABLES = 3;
    private static final long BYTES_PER_SYNC = 1 << 20;
    private static final long BLOCK_CACHE_BYTES = MEMTABLE_BYTES / 2;
    private static final long MAX_WAL_BYTES = 128L << 20;
    private static final int INFO_LOG_FILES = 2;

    private RaftLogOptions() {}

    public static DBOptions dbOptions() {
        Database.loadLibrary();
        return DatabaseOptions.quickToOpen(Map.of("track_and_verify_wals_in_manifest", "true"))
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
                .setMaxTotalWalSize(MAX_WAL_BYTES)
                .setMaxOpenFiles(256)
                .setMaxBackgroundJobs(2)
                // Sync tables gradually: syncing a whole table at once would delay concurrent appends.
                .setBytesPerSync(BYTES_PER_SYNC)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(INFO_LOG_FILES)
                .setMaxLogFileSize(4 << 20)
                .setStatsDumpPeriodSec(0);
    }

    /**
     * Returns a random memtable size. All members append the same entries, so with equal sizes they would all flush at
     * once, and every quorum would be slow.
     */
    private static long memtableBytes() {
        return MEMTABLE_BYTES - ThreadLocalRandom.current().nextLong(MEMTABLE_BYTES / 3);
    }

    public static ColumnFamilyOptions familyOptions() {
        Database.loadLibrary();
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(new LRUCache(BLOCK_CACHE_BYTES))
                .setFormatVersion(5);
        return new ColumnFamilyOptions()
                .setTableFormatConfig(table)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setWriteBufferSize(memtableBytes())
                .setMaxWriteBufferNumber(MEMTABLES);
    }
}
