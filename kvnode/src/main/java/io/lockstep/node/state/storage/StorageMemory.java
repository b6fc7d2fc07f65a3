package io.lockstep.node.state.storage;

import io.lockstep.node.base.admission.MemoryPlan;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/**
 * The memory that the databases of one node share: a block cache, and a memtable budget that is charged to the cache.
 * So the cache size bounds both, even while a snapshot is installed and two databases are open.
 */
public final class StorageMemory implements AutoCloseable {
    private static final long MAX_RECENT_BYTES = 48 << 20;

    /** A block that exceeds its shard is never cached, and a larger member's tables have filters of several MiB. */
    private static final int SMALL_SHARD_BITS = 1;

    /** The part of a small cache in which data does not displace indexes and filters. */
    private static final double INDEX_SHARE = 0.5;

    private final boolean small;
    private final Cache cache;
    private final WriteBufferManager writeBuffers;
    private final long memtableBytes;
    private final int recentBytes;

    public StorageMemory(long blockCacheBytes, long memtableBytes) {
        this(blockCacheBytes, memtableBytes, MemoryPlan.ofThisProcess());
    }

    StorageMemory(long blockCacheBytes, long memtableBytes, MemoryPlan plan) {
        Database.loadLibrary();
        this.small = plan.storageBytes() < MemoryPlan.FULL.storageBytes();
        this.cache = small
                ? new LRUCache(blockCacheBytes, SMALL_SHARD_BITS, false, INDEX_SHARE)
                : new LRUCache(blockCacheBytes);
        this.writeBuffers = new WriteBufferManager(memtableBytes, cache);
        this.memtableBytes = memtableBytes;
        this.recentBytes = (int) Math.min(plan.scaled(MAX_RECENT_BYTES), blockCacheBytes / 4);
    }

    /** Whether the member has less than the full memory for RocksDB, and trades speed for tighter bounds. */
    boolean isSmall() {
        return small;
    }

    /**
     * Returns the number of unflushed memtables at which writes wait for a flush. This is the hard bound: the budget
     * only starts flushes, at 7/8 of it for the first memtable and at half for each further one. The budget's own
     * {@code allow_stall} would also wait for flushed memtables that a cursor pins, and so deadlock a thread that
     * writes while it scans.
     */
    int maxMemtables() {
        return small ? 2 : 3;
    }

    Cache cache() {
        return cache;
    }

    WriteBufferManager writeBuffers() {
        return writeBuffers;
    }

    long memtableBytes() {
        return memtableBytes;
    }

    /** Returns the size of a database's cache of rows, which is on the heap. */
    int recentBytes() {
        return recentBytes;
    }

    /** Releases this object's references. RocksDB keeps the memory until the databases that use it are closed. */
    @Override
    public void close() {
        writeBuffers.close();
        cache.close();
    }
}
