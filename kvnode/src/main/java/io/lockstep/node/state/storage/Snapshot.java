package io.lockstep.node.state.storage;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;

/** The database at one moment. Any thread may read it. Its owner closes it once, after the last read. */
public final class Snapshot implements RowReader, AutoCloseable {
    /** The most tombstones that a cursor with a deadline skips, which takes less than half a millisecond. */
    private static final long MAX_SKIPPED_TOMBSTONES = 4096;

    private final Database database;
    private final org.rocksdb.Snapshot snapshot;
    /** The options for point reads. Each cursor needs its own options, because they hold its upper bound. */
    private final ReadOptions pointOptions;

    private final long asOfWrite;

    Snapshot(Database database, org.rocksdb.Snapshot snapshot, long asOfWrite) {
        this.database = database;
        this.snapshot = snapshot;
        this.asOfWrite = asOfWrite;
        this.pointOptions = new ReadOptions().setSnapshot(snapshot);
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        return database.get(family, key, pointOptions, asOfWrite);
    }

    @Override
    public Cursor cursor(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        return database.cursor(family, from, to, () -> new ReadOptions().setSnapshot(snapshot), asOfWrite);
    }

    /** Returns a reader for threads that must not block. A slow scan throws {@link ScanTooSlowException}. */
    public RowReader withDeadline() {
        return new RowReader() {
            @Override
            public byte @Nullable [] get(ColumnFamily family, byte[] key) {
                return Snapshot.this.get(family, key);
            }

            @Override
            public Cursor cursor(ColumnFamily family, byte[] from, byte @Nullable [] to) {
                long startNanos = System.nanoTime();
                Cursor walk = database.cursor(family, from, to, this::options, asOfWrite);
                return new DeadlineCursor(walk, System::nanoTime, startNanos);
            }

            private ReadOptions options() {
                return new ReadOptions()
                        .setSnapshot(snapshot)
                        .setReadTier(ReadTier.BLOCK_CACHE_TIER)
                        .setMaxSkippableInternalKeys(MAX_SKIPPED_TOMBSTONES);
            }
        };
    }

    /**
     * Returns a reader for long scans. It does not fill the block cache, so the blocks of other readers stay cached.
     */
    public RowReader uncached() {
        return new RowReader() {
            @Override
            public byte @Nullable [] get(ColumnFamily family, byte[] key) {
                return Snapshot.this.get(family, key);
            }

            @Override
            public Cursor cursor(ColumnFamily family, byte[] from, byte @Nullable [] to) {
                return database.cursor(
                        family,
                        from,
                        to,
                        () -> new ReadOptions().setSnapshot(snapshot).setFillCache(false),
                        asOfWrite);
            }
        };
    }

    @Override
    public void close() {
        pointOptions.close();
        database.release(snapshot);
    }
}
