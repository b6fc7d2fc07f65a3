/**
 * Makes a new cluster from what is left of an old one, for {@code kv recover}. {@link io.lockstep.node.recover.Choice}
 * decides, and {@link io.lockstep.node.recover.RecoveryRun} does the work. No node runs meanwhile, and all work is done on
 * the caller's thread.
 */
@NullMarked
package io.lockstep.node.recover;

import org.jspecify.annotations.NullMarked;
