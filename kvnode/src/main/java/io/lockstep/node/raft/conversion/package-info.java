/**
 * Converts a Raft log in RocksDB, which all releases up to 0.8.0 can have left, to segment files. No other package knows
 * that format. The thread that starts Raft calls it, and so does an offline command for its copy of the log.
 */
@NullMarked
package io.lockstep.node.raft.conversion;

import org.jspecify.annotations.NullMarked;
