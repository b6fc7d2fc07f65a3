/**
 * The replicated table of leases and the keys attached to them. The package has no clock: {@code expiry} decides when a
 * lease expires, and only a command in the log ends it. {@link LeaseTable} belongs to the apply thread;
 * {@link LeaseReader} reads a view, on any thread.
 */
@NullMarked
package io.lockstep.node.state.lease;

import org.jspecify.annotations.NullMarked;
