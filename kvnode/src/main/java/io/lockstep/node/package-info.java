/**
 * The embeddable server, started with {@code KvNode.start(config)}. This package builds and connects all its parts.
 */
@NullMarked
package io.lockstep.node;

import org.jspecify.annotations.NullMarked;
