/**
 * A whole cluster in this JVM, for tests and demonstrations. It starts, stops, pauses and partitions real nodes, and
 * owns their directory. Tests may call it from any thread.
 */
@NullMarked
package io.lockstep.node.embedded;

import org.jspecify.annotations.NullMarked;
