/**
 * The embeddable server, started with {@code KvNode.start(config)}. The package {@code wiring} builds it.
 */
@NullMarked
package io.lockstep.node;

import org.jspecify.annotations.NullMarked;
