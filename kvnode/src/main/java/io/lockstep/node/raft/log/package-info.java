/**
 * Stores and protects the data that JRaft keeps on disk: the log and the vote. If acknowledged data is missing, this
 * package refuses to start the node, or stops it, rather than let it continue without that data. The log is written by
 * JRaft's log thread.
 */
@NullMarked
package io.lockstep.node.raft.log;

import org.jspecify.annotations.NullMarked;
