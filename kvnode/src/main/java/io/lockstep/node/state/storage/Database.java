package io.lockstep.node.state.storage;

import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.proto.file.FreeSpace;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteOptions;

/**
 * One RocksDB in one directory. It is reference counted, because snapshots may still be in use after another database
 * has replaced it. The last reference closes the native handles, so they never close under a reader.
 */
public final class Database implements RowReader, AutoCloseable {
    /** 24 MiB with the full memory. Smaller memtables never reach that. */
    private static final long LARGE_FLUSH_BYTES = MemoryPlan.ofThisProcess().storageBytes() * 3 / 32;

    /** The upper bound for size estimates. The few keys that could sort after it are ignored. */
    private static final byte[] LAST_KEY = new byte[64];

    static {
        Arrays.fill(LAST_KEY, (byte) 0xFF);
    }

    private final Path directory;
    private final DatabaseOptions options;
    private final RocksDB rocks;
    private final CorruptionMarker corruptionMarker;
    /** The handles by ordinal. The apply thread may add the one for {@link ColumnFamily#VALUES}; any thread reads. */
    private final List<ColumnFamilyHandle> handles;

    /** Keeps a family from being added during a flush, which would leave it out and so contain half a batch. */
    private final Object flushing = new Object();

    private final ReadOptions readOptions = new ReadOptions();
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private final ManualCompactionRunner compactionRunner;
    /**
     * One reference for the opener until {@link #close}, and one for each snapshot and maintenance call, on any thread.
     */
    private final AtomicInteger references = new AtomicInteger(1);

    /** Caches rows of {@link ColumnFamily#CURRENT}. Only the apply thread changes that family, and it updates the cache. */
    private final RowCache rowCache;

    private final DiskReadDetector diskReads = new DiskReadDetector();

    /** The ranges of {@link ColumnFamily#CURRENT} that contain only tombstones. */
    private final TombstoneRanges tombstoneRanges;

    /** The size of the largest recent flush; it decays with each smaller one. The flushing threads share the lock. */
    private long recentFlushBytes;

    /** Whether {@link ColumnFamily#VALUES}, which may be created at any time, is set for large flushes. Under the same lock. */
    private boolean valuesMoveAtOnce;

    /**
     * The task to run once the database has closed. The closing thread sets it before it releases its reference; the
     * thread that releases the last reference runs it.
     */
    private volatile Runnable afterClose = () -> {};

    private Database(
            CorruptionMarker corruptionMarker,
            DatabaseOptions options,
            RocksDB rocks,
            List<ColumnFamilyHandle> handles) {
        this.directory = corruptionMarker.directory();
        this.corruptionMarker = corruptionMarker;
        this.options = options;
        this.rocks = rocks;
        this.handles = new CopyOnWriteArrayList<>(handles);
        this.compactionRunner = new ManualCompactionRunner(directory.toFile()::getUsableSpace);
        this.rowCache = new RowCache(options.recentBytes());
        this.tombstoneRanges = new TombstoneRanges(rocks, handle(ColumnFamily.CURRENT));
    }

    public static void loadLibrary() {
        RocksDB.loadLibrary();
        NativeLibraryCleanup.remove();
    }

    /**
     * Loads RocksDB's native library from another folder, for systems whose temporary folder forbids executable code.
     *
     * @param folder the folder to unpack the library into; the file is deleted after loading
     * @throws IOException if the library can't be unpacked
     */
    public static void loadLibrary(Path folder) throws IOException {
        // RocksDB loads its library only once, so the second call below does not unpack it again.
        NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
        loadLibrary();
        try (DirectoryStream<Path> unpacked = Files.newDirectoryStream(folder, "librocksdbjni*")) {
            for (Path file : unpacked) {
                Files.delete(file);
            }
        }
    }

    public static Database open(Path directory, StorageMemory memory) {
        SstIngestWriter.removeLeftovers(directory);
        return open(directory, memory, RocksDB::open);
    }

    /** Unlike {@link #open}, this writes no new manifest, which takes five syncs. */
    public static Database openReadOnly(Path directory, StorageMemory memory) {
        return open(directory, memory, RocksDB::openReadOnly);
    }

    private interface OpenCall {
        RocksDB open(
                DBOptions options, String path, List<ColumnFamilyDescriptor> families, List<ColumnFamilyHandle> handles)
                throws RocksDBException;
    }

    private static Database open(Path directory, StorageMemory memory, OpenCall call) {
        CorruptionMarker corruptionMarker = new CorruptionMarker(directory);
        DatabaseOptions options = new DatabaseOptions(memory);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try {
            RocksDB rocks =
                    call.open(options.dbOptions(), directory.toString(), options.familiesIn(directory), handles);
            return new Database(corruptionMarker, options, rocks, handles);
        } catch (RocksDBException e) {
            options.close();
            throw new StorageException("cannot open the state database in " + directory + ": " + e.getMessage(), e);
        }
    }

    public Path directory() {
        return directory;
    }

    public CorruptionMarker corruptionMarker() {
        return corruptionMarker;
    }

    /** Returns whether the family exists. Only {@link ColumnFamily#VALUES} may not. */
    public boolean has(ColumnFamily family) {
        return family.ordinal() < handles.size();
    }

    /** Returns the handle for a write, which creates the family if necessary. */
    ColumnFamilyHandle handleToWrite(ColumnFamily family) throws RocksDBException {
        if (!has(family)) {
            synchronized (flushing) {
                handles.add(rocks.createColumnFamily(options.of(family)));
            }
        }
        return handle(family);
    }

    ColumnFamilyHandle handle(ColumnFamily family) {
        return handles.get(family.ordinal());
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        return read(family, key, readOptions);
    }

    /**
     * @param asOfWrite the value of {@link RowCache#writes} when the snapshot was taken
     */
    byte @Nullable [] get(ColumnFamily family, byte[] key, ReadOptions snapshot, long asOfWrite) {
        return family == ColumnFamily.CURRENT
                ? rowCache.get(key, asOfWrite, wanted -> read(family, wanted, snapshot))
                : read(family, key, snapshot);
    }

    /** Reads a row of {@link ColumnFamily#CURRENT} through the row cache. No write may run meanwhile. */
    byte @Nullable [] current(byte[] key) {
        diskReads.looked();
        return rowCache.get(key, rowCache.writes(), wanted -> {
            long beginNanos = System.nanoTime();
            byte[] row = get(ColumnFamily.CURRENT, wanted);
            diskReads.read(System.nanoTime() - beginNanos);
            return row;
        });
    }

    /** Returns whether many of the rows that writes have read lately came from the disk. */
    public boolean waitsForDisk() {
        return diskReads.areFrequent();
    }

    /** Returns the row cache, which the apply thread must update after each write. */
    RowCache rowCache() {
        return rowCache;
    }

    /** Returns the index of key ranges that hold only tombstones. The apply thread must update it with each write. */
    TombstoneRanges tombstoneRanges() {
        return tombstoneRanges;
    }

    private byte @Nullable [] read(ColumnFamily family, byte[] key, ReadOptions how) {
        try {
            byte[] value = has(family) ? rocks.get(handle(family), how, key) : null;
            if (value == null && family == ColumnFamily.VALUES) {
                throw LargeValues.missing(key);
            }
            return value;
        } catch (RocksDBException e) {
            throw corruptionMarker.failure("cannot read the state database", e);
        }
    }

    @Override
    public Cursor cursor(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        return cursor(family, from, to, ReadOptions::new, rowCache.writes());
    }

    /**
     * Opens a cursor that jumps over key ranges that hold only tombstones.
     *
     * @param how creates the options for each part of the scan; the cursor closes them
     * @param asOfWrite the value of {@link RowCache#writes} when the snapshot was taken
     */
    Cursor cursor(ColumnFamily family, byte[] from, byte @Nullable [] to, Supplier<ReadOptions> how, long asOfWrite) {
        TombstoneSkippingCursor.Opener opener = (begin, end) -> straight(family, begin, end, how.get());
        return family == ColumnFamily.CURRENT && tombstoneRanges.next(from, asOfWrite) != null
                ? new TombstoneSkippingCursor(tombstoneRanges, asOfWrite, from, to, opener)
                : opener.open(from, to);
    }

    /** Opens a cursor for a long scan. It does not fill the block cache, so the blocks of other readers stay cached. */
    public Cursor longScan(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        return cursor(family, from, to, () -> new ReadOptions().setFillCache(false), rowCache.writes());
    }

    private Cursor straight(ColumnFamily family, byte[] from, byte @Nullable [] to, ReadOptions how) {
        Slice upperBound = to == null ? null : new Slice(to);
        if (upperBound != null) {
            how.setIterateUpperBound(upperBound);
        }
        return new RocksCursor(rocks.newIterator(handle(family), how), how, upperBound, corruptionMarker).startAt(from);
    }

    public MutationBatch newMutations() {
        return new MutationBatch(this, 0);
    }

    /** Writes the rows atomically. They are visible on return, and become durable together with a later flush. */
    public void write(MutationBatch mutations) {
        try {
            rocks.write(writeOptions, mutations.batch());
        } catch (RocksDBException e) {
            throw corruptionMarker.failure("cannot write to the state database", e);
        }
    }

    /** Returns the options for writing a family's SST files. The caller closes them. */
    Options tableOptions(ColumnFamily family) {
        return options.ofTables(family);
    }

    void ingest(ColumnFamily family, List<Path> tables, IngestExternalFileOptions how) throws RocksDBException {
        rocks.ingestExternalFile(
                handle(family), tables.stream().map(Path::toString).toList(), how);
    }

    /** Takes a snapshot. The caller must make sure that no write is in progress. */
    public Snapshot snapshot() {
        if (!tryAcquire()) {
            throw new IllegalStateException("the database is closed");
        }
        return new Snapshot(this, rocks.getSnapshot(), rowCache.writes());
    }

    void release(org.rocksdb.Snapshot snapshot) {
        rocks.releaseSnapshot(snapshot);
        release();
    }

    /** Whether the memtables fit on the disk. After a flush has failed, RocksDB refuses writes, and the node stops. */
    public boolean hasSpaceToFlush() {
        return FreeSpace.fits(directory, memtableBytes());
    }

    /** Flushes the memtables of all families atomically, and blocks until they are on disk. */
    public void flush() {
        withReference(() -> {
            try (FlushOptions how = new FlushOptions().setWaitForFlush(true)) {
                synchronized (flushing) {
                    rocks.flush(how, handles);
                }
            }
        });
    }

    /** Tunes RocksDB's compaction settings to the size of the flushes. Call it after each flush. */
    public synchronized void adaptMerges(long bytes) {
        boolean wereLarge = recentFlushBytes >= LARGE_FLUSH_BYTES;
        recentFlushBytes = Math.max(bytes, recentFlushBytes / 10 * 9);
        if (wereLarge != (recentFlushBytes >= LARGE_FLUSH_BYTES)) {
            withReference(
                    () -> rocks.setOptions(handle(ColumnFamily.CURRENT), DatabaseOptions.mergesOfCurrent(!wereLarge)));
        }
        if (has(ColumnFamily.VALUES) && valuesMoveAtOnce != (recentFlushBytes >= LARGE_FLUSH_BYTES)) {
            valuesMoveAtOnce = !valuesMoveAtOnce;
            withReference(() ->
                    rocks.setOptions(handle(ColumnFamily.VALUES), DatabaseOptions.mergesOfValues(valuesMoveAtOnce)));
        }
    }

    /** Creates a checkpoint of the database, made of hard links, in a directory that does not exist yet. */
    public void checkpoint(Path target) {
        withReference(() -> {
            try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
                checkpoint.createCheckpoint(target.toString());
            }
        });
    }

    /**
     * Rewrites all tables so that they hold only live rows, while reads and writes continue. Blocks until it is done or
     * {@link #cancelCompaction} is called.
     *
     * @return false if the disk has too little free space for some of them
     */
    public boolean compact() {
        if (!hasSpaceToFlush()) {
            return false;
        }
        flush();
        return merge(handles, BottommostLevelCompaction.kForceOptimized);
    }

    /**
     * Merges the tables of a family to free the space of deleted rows, while reads and writes continue. Blocks until it
     * is done or {@link #cancelCompaction} is called.
     */
    public void merge(ColumnFamily family) {
        merge(List.of(handle(family)), BottommostLevelCompaction.kForceOptimized);
    }

    /**
     * Like {@link #merge}, but keeps the tables of the last level that no newer table overlaps.
     *
     * @return false if the disk has too little free space
     */
    public boolean pushDown(ColumnFamily family) {
        return merge(List.of(handle(family)), BottommostLevelCompaction.kSkip);
    }

    private boolean merge(List<ColumnFamilyHandle> families, BottommostLevelCompaction ofLastLevel) {
        boolean[] hadSpace = {true};
        withReference(() -> {
            for (ColumnFamilyHandle family : families) {
                hadSpace[0] &= compactionRunner.run(ofLastLevel, how -> rocks.compactRange(family, null, null, how));
            }
        });
        return hadSpace[0];
    }

    /**
     * Compacts the files that {@link SmallSstCompactionPicker} picks, and blocks until it is done. After
     * {@link #cancelCompaction} it returns as soon as the running compaction ends.
     */
    public void joinSmallTables() {
        forEachFamily(sstFiles -> sstFiles.joinSmall(compactionRunner::mayWrite));
    }

    /** Returns the number of SST files. */
    public int tables() {
        int[] count = new int[1];
        forEachFamily(sstFiles -> count[0] += sstFiles.count());
        return count[0];
    }

    /** See {@link ColumnFamilySstFiles#writtenBytes}. */
    public long writtenBytes() {
        long[] bytes = new long[1];
        forEachFamily(sstFiles -> bytes[0] += sstFiles.writtenBytes());
        return bytes[0];
    }

    private interface FamilyCall {
        void run(ColumnFamilySstFiles sstFiles) throws RocksDBException;
    }

    private void forEachFamily(FamilyCall call) {
        for (ColumnFamilyHandle family : handles) {
            withReference(() -> call.run(new ColumnFamilySstFiles(rocks, family)));
        }
    }

    /** Makes running and future calls of {@link #compact} and {@link #merge} return early. */
    public void cancelCompaction() {
        compactionRunner.end();
    }

    /** Estimates the size of the rows in {@code [from, to)}. A null {@code to} means no upper bound. */
    public long approximateBytes(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        long[] bytes = new long[1];
        byte[] end = to == null ? LAST_KEY : to;
        withReference(() -> {
            try (Slice begin = new Slice(from);
                    Slice behind = new Slice(end)) {
                bytes[0] = rocks.getApproximateSizes(
                                handle(family),
                                List.of(new Range(begin, behind)),
                                SizeApproximationFlag.INCLUDE_FILES,
                                SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
            }
        });
        return bytes[0];
    }

    /** Returns the size of a family's tables and memtables, with the deleted rows that they still have. */
    public long bytes(ColumnFamily family) {
        long[] bytes = new long[1];
        withReference(() -> bytes[0] = rocks.getLongProperty(handle(family), "rocksdb.live-sst-files-size")
                + rocks.getLongProperty(handle(family), "rocksdb.cur-size-all-mem-tables"));
        return bytes[0];
    }

    /** Returns the size of all live tables. */
    public long fileBytes() {
        return property("rocksdb.live-sst-files-size");
    }

    /** Returns the size of the unflushed memtables, without flushed ones that a reader pins. */
    public long memtableBytes() {
        return property("rocksdb.cur-size-all-mem-tables");
    }

    /** Estimates the size that would remain after a full compaction. */
    public long inUseBytes() {
        return property("rocksdb.estimate-live-data-size") + property("rocksdb.cur-size-active-mem-table");
    }

    private long property(String name) {
        long[] value = new long[1];
        withReference(() -> value[0] = rocks.getAggregatedLongProperty(name));
        return value[0];
    }

    private interface NativeCall {
        void run() throws RocksDBException;
    }

    private void withReference(NativeCall call) {
        if (!tryAcquire()) {
            throw new IllegalStateException("the database is closed");
        }
        try {
            call.run();
        } catch (RocksDBException e) {
            throw corruptionMarker.failure("the state database failed", e);
        } finally {
            release();
        }
    }

    public boolean tryAcquire() {
        int now = references.get();
        while (now > 0) {
            if (references.compareAndSet(now, now + 1)) {
                return true;
            }
            now = references.get();
        }
        return false;
    }

    public void release() {
        if (references.decrementAndGet() == 0) {
            handles.forEach(ColumnFamilyHandle::close);
            rocks.close();
            readOptions.close();
            writeOptions.close();
            options.close();
            afterClose.run();
        }
    }

    /** Releases the opener's reference. The task runs after the database has closed, on the thread that closes it. */
    public void closeThen(Runnable task) {
        afterClose = task;
        release();
    }

    /** Makes a later close discard unflushed writes. By default RocksDB flushes them, because there is no WAL. */
    public void forgetUnflushed() {
        withReference(() -> rocks.setDBOptions(
                MutableDBOptions.builder().setAvoidFlushDuringShutdown(true).build()));
    }

    /** Releases the opener's reference. */
    @Override
    public void close() {
        release();
    }
}
