package io.lockstep.node.state.storage;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksObject;
import org.rocksdb.TablePropertiesCollectorFactory;

/** The RocksDB options of the state database. It has no write-ahead log, because the Raft log serves as one. */
final class DatabaseOptions implements AutoCloseable {
    private static final int BACKGROUND_JOBS = 2;
    private static final int OPEN_FILES = 512;
    private static final long MANIFEST_BYTES = 256 << 10;
    private static final double BLOOM_BITS_PER_KEY = 10;

    /**
     * The size of a memtable's Bloom filter, as a fraction of the memtable. A key that the row cache lacks is rarely in
     * a memtable, so the filter saves the search.
     */
    private static final double MEMTABLE_FILTER_SHARE = 0.002;

    /**
     * The block size. With millions of keys, reads gain nothing from smaller blocks, no compression, another cache or
     * separate blob files, and memory-mapped files make them slower.
     */
    private static final int BLOCK_BYTES = 8 << 10;

    /**
     * A table is compacted early if half the rows in a window of this size are deletions, as at the head of a queue.
     */
    private static final long DELETION_WINDOW_ROWS = 4096;

    private static final long DELETION_TRIGGER_ROWS = 2048;

    /**
     * How many flushed tables accumulate before RocksDB merges them. Under load a flush comes every few seconds, and a merge
     * rewrites much data, so the number is high. It is low for the current versions, because a range reads every
     * unmerged table: 3 instead of 8 gave 1.56 times as many ranges a second.
     */
    private static final int FLUSHES_A_MERGE = 16;

    private static final int FLUSHES_A_MERGE_OF_CURRENT = 3;

    /**
     * The size of the smallest level of the current versions. A flush is small but spans all keys, so a merge rewrites
     * the whole level below. With 5,000,000 keys, these level sizes rewrite half as much as RocksDB's defaults. History
     * is written in order, and its compaction took a quarter longer with them.
     */
    private static final long SMALLEST_LEVEL_OF_CURRENT_BYTES = 32 << 20;

    /**
     * The same two settings while flushes are large. Each of them would fill the smallest level by itself, and merges would
     * take a third of the CPU time. Blob files would avoid those merges too. But their garbage collection copies a fixed
     * share of the blobs at every merge, even of values that never change.
     */
    private static final int LARGE_FLUSHES_A_MERGE = 8;

    private static final long SMALLEST_LEVEL_WITH_LARGE_FLUSHES_BYTES = 256 << 20;

    /** The size ratio between neighbouring levels. */
    private static final double LEVEL_GROWTH_OF_CURRENT = 5;

    /**
     * The longest possible delay, in seconds, before RocksDB rewrites a table of the last level to drop its sequence
     * numbers. Rows of history and landmarks never change, so such rewrites would be useless bursts of work.
     * {@link Database#merge} frees the space of compacted history instead.
     */
    private static final String REWRITE_DELAY_OF_HISTORY = "4294967295";

    /**
     * Makes RocksDB drop the cached blocks of a table that a merge has replaced. By default they stay until the cache is
     * full, so that even a tiny store fills it in time. The search ends early in a table of which little is cached.
     */
    private static final String UNCACHE_EFFORT = "300";

    /** The numbers of unmerged flushes at which RocksDB slows writes down, and stops them. */
    private static final int SLOW_FROM_FLUSHES = 48;

    private static final int STOP_FROM_FLUSHES = 96;

    /**
     * An index stores one key in this many whole, and the others without their common prefix. Otherwise the index of keys
     * that fill a block each is as large as the keys. A partitioned index would hold several copies of such keys.
     */
    private static final int INDEX_RESTART_KEYS = 8;

    private static final int SMALL_INDEX_RESTART_KEYS = 64;

    /** A read loads a table's whole index and filter, so a small cache needs small tables. */
    private static final long SMALL_TABLE_BYTES = 16 << 20;

    private final List<RocksObject> owned = new ArrayList<>();
    private final DBOptions dbOptions;
    private final int recentBytes;
    private final List<ColumnFamilyDescriptor> families = new ArrayList<>();

    DatabaseOptions(StorageMemory memory) {
        recentBytes = memory.recentBytes();
        dbOptions = own(quickToOpen()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                // Otherwise the last reader of a replaced table deletes it, perhaps on an event loop.
                .setAvoidUnnecessaryBlockingIO(true)
                .setWriteBufferManager(memory.writeBuffers())
                .setMaxBackgroundJobs(BACKGROUND_JOBS)
                .setMaxOpenFiles(OPEN_FILES)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setMaxLogFileSize(4 << 20)
                .setStatsDumpPeriodSec(0)
                .setBytesPerSync(1 << 20));
        for (ColumnFamily family : ColumnFamily.values()) {
            families.add(new ColumnFamilyDescriptor(family.diskName(), familyOptions(family, memory)));
        }
    }

    /**
     * By default, RocksDB starts 15 threads for each family to open its tables, and reserves 4 MiB for the manifest. With
     * a limit on open files it opens only a few tables at the start, so the threads cost more than they save.
     *
     * <p>The manifest gets a record for each flush and merge. A start reads them all, and each checkpoint copies them. By
     * default it is rewritten at 1 GiB. If the list of tables alone exceeds our limit, it may grow by 2 % instead of 500 %,
     * so that the manifest shrinks with the list.
     */
    static DBOptions quickToOpen() {
        RocksDB.loadLibrary();
        Properties named = new Properties();
        named.setProperty("max_manifest_space_amp_pct", "2");
        return Objects.requireNonNull(
                        DBOptions.getDBOptionsFromProps(named), "RocksDB does not know the options " + named)
                .setMaxFileOpeningThreads(1)
                .setManifestPreallocationSize(MANIFEST_BYTES)
                .setMaxManifestFileSize(MANIFEST_BYTES);
    }

    private ColumnFamilyOptions familyOptions(ColumnFamily family, StorageMemory memory) {
        BlockBasedTableConfig table = new BlockBasedTableConfig()
                .setBlockCache(memory.cache())
                .setBlockSize(BLOCK_BYTES)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(!memory.isSmall())
                // The size of a file then bounds that of its index in memory.
                .setEnableIndexCompression(!memory.isSmall())
                .setIndexBlockRestartInterval(memory.isSmall() ? SMALL_INDEX_RESTART_KEYS : INDEX_RESTART_KEYS)
                .setFormatVersion(5);
        // A Bloom filter would save nothing in history, which is written in order: few tables can have a key.
        if (family != ColumnFamily.HISTORY) {
            table.setFilterPolicy(own(new BloomFilter(BLOOM_BITS_PER_KEY, false)));
        }
        // Only RocksDB's class Options has a setter for table property collectors. ColumnFamilyOptions that are copied
        // from an Options keep the collector.
        try (ColumnFamilyOptions given = namedOptions(family);
                Options options = new Options(dbOptions, given)) {
            // Landmarks and values get no deletion collector. Compacting history deletes rows all over those families,
            // so the collector would make RocksDB rewrite them after each flush.
            if (family != ColumnFamily.LANDMARKS && family != ColumnFamily.VALUES) {
                options.setTablePropertiesCollectorFactory(List.of(own(deletionCollector(family))));
            }
            ColumnFamilyOptions how = own(new ColumnFamilyOptions(options)
                    .setTableFormatConfig(table)
                    .setWriteBufferSize(memory.memtableBytes())
                    .setMaxWriteBufferNumber(memory.maxMemtables())
                    .setLevel0FileNumCompactionTrigger(FLUSHES_A_MERGE)
                    .setLevel0SlowdownWritesTrigger(SLOW_FROM_FLUSHES)
                    .setLevel0StopWritesTrigger(STOP_FROM_FLUSHES)
                    .setCompressionType(CompressionType.LZ4_COMPRESSION)
                    // By default, a table that is 30 days old is merged with all that it overlaps, however small it is.
                    .setTtl(0)
                    .setLevelCompactionDynamicLevelBytes(true));
            if (memory.isSmall()) {
                // The filters of tens of millions of keys would exceed the cache, so the last level has none.
                how.setOptimizeFiltersForHits(true).setTargetFileSizeBase(SMALL_TABLE_BYTES);
            }
            if (family == ColumnFamily.CURRENT) {
                how.setLevel0FileNumCompactionTrigger(FLUSHES_A_MERGE_OF_CURRENT)
                        .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_SHARE)
                        .setMemtableWholeKeyFiltering(true)
                        .setMaxBytesForLevelBase(SMALLEST_LEVEL_OF_CURRENT_BYTES)
                        .setMaxBytesForLevelMultiplier(LEVEL_GROWTH_OF_CURRENT);
            }
            return how;
        }
    }

    /**
     * Each put of a shared key deletes one row of an index, and those rows are neighbours. So a table of the metadata is
     * compacted early only if half of all its rows are deletions.
     */
    private static TablePropertiesCollectorFactory deletionCollector(ColumnFamily family) {
        return family == ColumnFamily.META
                ? TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(0, 0, 0.5)
                : TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                        DELETION_WINDOW_ROWS, DELETION_TRIGGER_ROWS, 0);
    }

    /** Returns the settings for merges of the current versions. */
    static MutableColumnFamilyOptions mergesOfCurrent(boolean largeFlushes) {
        return MutableColumnFamilyOptions.builder()
                .setLevel0FileNumCompactionTrigger(largeFlushes ? LARGE_FLUSHES_A_MERGE : FLUSHES_A_MERGE_OF_CURRENT)
                .setMaxBytesForLevelBase(
                        largeFlushes ? SMALLEST_LEVEL_WITH_LARGE_FLUSHES_BYTES : SMALLEST_LEVEL_OF_CURRENT_BYTES)
                .build();
    }

    /**
     * Returns the settings for merges of large values. A large flush moves to the next level at once and unchanged,
     * before a flush with deletions forces it to be rewritten. Small flushes wait, because each one with a deletion
     * would rewrite everything that it overlaps in the next level.
     */
    static MutableColumnFamilyOptions mergesOfValues(boolean largeFlushes) {
        return MutableColumnFamilyOptions.builder()
                .setLevel0FileNumCompactionTrigger(largeFlushes ? 1 : FLUSHES_A_MERGE)
                .build();
    }

    private static boolean isHistory(ColumnFamily family) {
        return family == ColumnFamily.HISTORY || family == ColumnFamily.LANDMARKS || family == ColumnFamily.VALUES;
    }

    /** Sets the options for which RocksDB's Java API has no setter. An unknown name gives null. */
    private static ColumnFamilyOptions namedOptions(ColumnFamily family) {
        Properties named = new Properties();
        named.setProperty("uncache_aggressiveness", UNCACHE_EFFORT);
        // A table's index is built in memory. With long keys, it may be far larger than the compressed rows.
        named.setProperty("target_file_size_is_upper_bound", "true");
        if (isHistory(family)) {
            named.setProperty("bottommost_file_compaction_delay", REWRITE_DELAY_OF_HISTORY);
        }
        return Objects.requireNonNull(
                ColumnFamilyOptions.getColumnFamilyOptionsFromProps(named),
                "RocksDB does not know the options " + named);
    }

    private <T extends RocksObject> T own(T object) {
        owned.add(object);
        return object;
    }

    /** Returns the options for SST files that are written outside the database. The caller closes them. */
    Options ofTables(ColumnFamily family) {
        return new Options(dbOptions, of(family).getOptions());
    }

    int recentBytes() {
        return recentBytes;
    }

    DBOptions dbOptions() {
        return dbOptions;
    }

    ColumnFamilyDescriptor of(ColumnFamily family) {
        return families.get(family.ordinal());
    }

    /** Returns the families with which to open the database in this directory. */
    List<ColumnFamilyDescriptor> familiesIn(Path directory) throws RocksDBException {
        try (Options listing = new Options()) {
            boolean hasValues = RocksDB.listColumnFamilies(listing, directory.toString()).stream()
                    .anyMatch(name -> Arrays.equals(name, ColumnFamily.VALUES.diskName()));
            return hasValues ? families : families.subList(0, ColumnFamily.VALUES.ordinal());
        }
    }

    @Override
    public void close() {
        owned.forEach(RocksObject::close);
    }
}
