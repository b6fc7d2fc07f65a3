/**
 * Finds out which member of which cluster a starting node is, and gives it a new identity if the operator forces a new
 * cluster. The thread that starts the node calls it.
 */
@NullMarked
package io.lockstep.node.datadir.identity;

import org.jspecify.annotations.NullMarked;
