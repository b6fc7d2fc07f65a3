/**
 * Builds a {@link Node} from its parts, and adapts each part to the interfaces that the others declare. The thread that
 * starts the node builds them; an adapter runs on the thread of its caller.
 */
@NullMarked
package io.lockstep.node.boot.wiring;

import org.jspecify.annotations.NullMarked;
