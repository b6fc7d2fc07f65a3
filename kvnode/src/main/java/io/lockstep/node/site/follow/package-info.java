/**
 * Replication from the source, on the leader of a standby. The thread {@code lockstep-site} watches the source and
 * proposes its changes. If that is not possible, {@code lockstep-site-copy} copies its keys. The node's clock drives
 * {@code SourceFollower}, the entry point.
 */
@NullMarked
package io.lockstep.node.site.follow;

import org.jspecify.annotations.NullMarked;
