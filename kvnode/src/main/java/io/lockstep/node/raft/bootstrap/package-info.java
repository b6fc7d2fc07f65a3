/**
 * Decides whether this member may take part in its cluster. The package bootstraps or joins a cluster, records which
 * member owns the data directory, and detects a disk that was lost or rolled back. It is called by the thread that
 * starts the node and by the peer port's event loops.
 */
@NullMarked
package io.lockstep.node.raft.bootstrap;

import org.jspecify.annotations.NullMarked;
