package io.lockstep.bench.micro;

import io.lockstep.bench.load.LoadSpec.KeySpec;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Measures a lookup in RocksDB alone, among few rows and among many. In a server, other work between two lookups evicts
 * the CPU's caches, so each lookup is also measured after touching 2 MiB of memory. Subtract the time of {@link
 * #otherWork} from those results.
 */
public class LookupBenchmark {
    private static final int OTHER_WORK_BYTES = 2 << 20;
    private static final int CACHE_LINE_LONGS = 8;

    /** Simulates other work by filling the CPU's caches with unrelated data. */
    @State(Scope.Thread)
    public static class OtherWork {
        private final long[] memory = new long[OTHER_WORK_BYTES / Long.BYTES];

        long touch() {
            long sum = 0;
            for (int i = 0; i < memory.length; i += CACHE_LINE_LONGS) {
                sum += ++memory[i];
            }
            return sum;
        }
    }

    /** As many rows as {@code kv bench compare} writes. */
    @State(Scope.Thread)
    public static class Few extends Rows {
        public Few() {
            super(10_000);
        }
    }

    /** As many rows as {@code kv bench growth} writes. */
    @State(Scope.Thread)
    public static class Many extends Rows {
        public Many() {
            super(5_000_000);
        }
    }

    /** A database that is configured like a member's, in a temporary folder. */
    abstract static class Rows {
        private static final int VALUE_BYTES = 270;
        private static final long CACHE_BYTES = 160 << 20;

        private final int count;
        private final Random random = new Random(3);

        @SuppressWarnings("NullAway.Init") // set by open
        private Path folder;

        @SuppressWarnings("NullAway.Init") // set by open
        private RocksDB rocks;

        Rows(int count) {
            this.count = count;
        }

        @Setup
        public void open() throws IOException, RocksDBException {
            folder = Files.createTempDirectory("lockstep-bench");
            Options options = new Options()
                    .setCreateIfMissing(true)
                    .setCompressionType(CompressionType.LZ4_COMPRESSION)
                    .setTableFormatConfig(new BlockBasedTableConfig()
                            .setBlockCache(new LRUCache(CACHE_BYTES))
                            .setBlockSize(8 << 10)
                            .setCacheIndexAndFilterBlocks(true)
                            .setFilterPolicy(new BloomFilter(10, false)));
            rocks = RocksDB.open(options, folder.toString());
            byte[] value = new byte[VALUE_BYTES];
            try (WriteOptions withoutLog = new WriteOptions().setDisableWAL(true)) {
                for (int key = 0; key < count; key++) {
                    random.nextBytes(value);
                    rocks.put(withoutLog, KeySpec.key(key).toByteArray(), value);
                }
            }
            rocks.compactRange();
        }

        byte[] any() throws RocksDBException {
            return rocks.get(KeySpec.key(random.nextInt(count)).toByteArray());
        }

        @TearDown
        public void close() throws IOException {
            rocks.close();
            DurableFiles.delete(folder);
        }
    }

    @Benchmark
    public byte[] amongFew(Few rows) throws RocksDBException {
        return rows.any();
    }

    @Benchmark
    public byte[] amongMany(Many rows) throws RocksDBException {
        return rows.any();
    }

    @Benchmark
    public long otherWork(OtherWork work) {
        return work.touch();
    }

    @Benchmark
    public byte[] amongFewAfterOtherWork(Few rows, OtherWork work) throws RocksDBException {
        work.touch();
        return rows.any();
    }

    @Benchmark
    public byte[] amongManyAfterOtherWork(Many rows, OtherWork work) throws RocksDBException {
        work.touch();
        return rows.any();
    }
}
