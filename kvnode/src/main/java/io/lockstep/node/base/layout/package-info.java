/**
 * The names in a data directory, and what their presence says about a member. It has no state, so any thread may call
 * it, and every package may import it.
 */
@NullMarked
package io.lockstep.node.base.layout;

import org.jspecify.annotations.NullMarked;
