package io.lockstep.node.state.storage;

import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/**
 * The memory that the databases of one node share: a block cache, and a memtable budget that is charged to the cache.
 * So the cache size bounds both, even while a snapshot is installed and two databases are open.
 */
public final class StorageMemory implements AutoCloseable {
    private static final long MAX_RECENT_BYTES = 48 << 20;

    private final Cache cache;
    private final WriteBufferManager writeBuffers;
    private final long memtableBytes;
    private final int recentBytes;

    public StorageMemory(long blockCacheBytes, long memtableBytes) {
        Database.loadLibrary();
        this.cache = new LRUCache(blockCacheBytes);
        this.writeBuffers = new WriteBufferManager(memtableBytes, cache);
        this.memtableBytes = memtableBytes;
        this.recentBytes = (int) Math.min(MAX_RECENT_BYTES, blockCacheBytes / 4);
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
