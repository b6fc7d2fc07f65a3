/** Grants leases, keeps them alive, and counts those that have ended. */
@NullMarked
package io.lockstep.bench.lease;

import org.jspecify.annotations.NullMarked;
