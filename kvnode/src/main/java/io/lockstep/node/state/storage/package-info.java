/**
 * The state's RocksDB: a database with its column families, write batches, snapshots and checkpoints. The only other
 * user of RocksDB is {@code raft.conversion}, which reads old logs. Any thread may read. The package does not restrict
 * writers; in a node they are the apply thread and the thread that deletes compacted history.
 */
@NullMarked
package io.lockstep.node.state.storage;

import org.jspecify.annotations.NullMarked;
