/**
 * Runs the background maintenance that keeps the state correct and keeps it from filling the disk. This package
 * monitors free space, compacts history, records the ages of revisions and leases, and compares this member's state
 * with the states of the other members. It changes the replicated state by proposing commands, as any client does.
 *
 * <p>The node's clock thread calls these classes periodically. Work that may block on the disk runs on an executor that
 * the caller provides.
 */
@NullMarked
package io.lockstep.node.serve.upkeep;

import org.jspecify.annotations.NullMarked;
