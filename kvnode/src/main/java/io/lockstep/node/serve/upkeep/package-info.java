/**
 * Background maintenance that keeps the state correct and within its disk: it watches free space, compacts history, and
 * compares the state with that of the other members. It proposes commands like any client. The node's clock drives it,
 * and work that may wait for the disk runs on an executor that the caller provides.
 */
@NullMarked
package io.lockstep.node.serve.upkeep;

import org.jspecify.annotations.NullMarked;
