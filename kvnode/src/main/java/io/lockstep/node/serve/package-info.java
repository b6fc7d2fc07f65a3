/**
 * Contains what a running member does between the client port and the replicated state. The subpackages propose writes,
 * decide when reads may proceed, notify watchers, expire leases, change the membership and run background maintenance.
 * The comment of each subpackage says which threads run its code. These packages are not a public API.
 */
@NullMarked
package io.lockstep.node.serve;

import org.jspecify.annotations.NullMarked;
