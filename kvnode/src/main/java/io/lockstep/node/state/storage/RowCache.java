package io.lockstep.node.state.storage;

import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the recently read or written rows of one family. Any thread reads, and one thread writes. Every put needs
 * the row that it replaces, and a search of RocksDB costs more than all the rest of the put.
 *
 * <p>Writes are numbered, so that a reader gets only what its snapshot has. The rows are spread over several
 * shards ({@link RowCacheShard}), so that threads rarely wait for each other.
 */
final class RowCache {
    private static final int SHARD_BITS = 4;

    private final RowCacheShard[] shards = new RowCacheShard[1 << SHARD_BITS];

    /** Incremented by the writing thread, and read by the threads that take snapshots. */
    private volatile long writes;

    /** @param maxBytes the limit for the rows. Their index takes up to a sixth more */
    RowCache(int maxBytes) {
        Arrays.setAll(shards, _ -> new RowCacheShard(maxBytes >> SHARD_BITS));
    }

    /** Returns the number of completed writes. A snapshot taken now includes all of them. */
    long writes() {
        return writes;
    }

    /**
     * Returns a row's value as of the given write.
     *
     * @param database reads the row from the snapshot of that write, on a cache miss
     */
    byte @Nullable [] get(byte[] key, long asOfWrite, Function<byte[], byte @Nullable []> database) {
        long hash = hashOf(key);
        RowCacheShard shard = shardOf(hash);
        byte[] known = shard.find(key, hash, asOfWrite);
        if (known != null) {
            return known == RowCacheShard.ABSENT ? null : known;
        }
        byte[] value = database.apply(key);
        shard.read(key, hash, value, asOfWrite);
        return value;
    }

    /** Begins to record the rows of a write that has just reached the database. Only the writing thread calls this. */
    Write newWrite() {
        return new Write(writes + 1);
    }

    /** The cache updates of one write. Closing it counts the write as completed. */
    final class Write implements AutoCloseable {
        private final long number;

        private Write(long number) {
            this.number = number;
        }

        /** Caches a written row; a null value means that it was deleted. */
        void put(byte[] key, byte @Nullable [] value) {
            long hash = hashOf(key);
            shardOf(hash).written(key, hash, value, number);
        }

        /** Invalidates all cached rows, and those that readers are about to cache. A range deletion needs this. */
        void forgetAll() {
            for (RowCacheShard shard : shards) {
                shard.forgetAll(number);
            }
        }

        @Override
        public void close() {
            writes = number;
        }
    }

    private RowCacheShard shardOf(long hash) {
        return shards[(int) (hash >>> (Long.SIZE - SHARD_BITS))];
    }

    /** Hashes with FNV-1a, and mixes the result: keys often differ only in their last bytes. */
    static long hashOf(byte[] key) {
        long hash = 0xCBF29CE484222325L;
        for (byte next : key) {
            hash = (hash ^ (next & 0xFF)) * 0x100000001B3L;
        }
        hash = (hash ^ hash >>> 32) * 0x9E3779B97F4A7C15L;
        return hash ^ hash >>> 32;
    }
}
