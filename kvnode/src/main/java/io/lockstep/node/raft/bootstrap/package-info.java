/**
 * Decides whether this member may take part: it bootstraps or joins a cluster, keeps the identity of the data directory, and detects
 * a lost or rolled-back disk. The starting thread and the peer port's event loops call it.
 */
@NullMarked
package io.lockstep.node.raft.bootstrap;

import org.jspecify.annotations.NullMarked;
