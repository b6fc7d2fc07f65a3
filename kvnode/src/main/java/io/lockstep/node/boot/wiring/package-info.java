/**
 * Builds a {@link Node} from its parts, gives them their threads and ticks, and closes them in the reverse order. The
 * thread that starts the node builds them.
 */
@NullMarked
package io.lockstep.node.boot.wiring;

import org.jspecify.annotations.NullMarked;
