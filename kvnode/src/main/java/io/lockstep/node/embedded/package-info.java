/**
 * A whole cluster in this JVM, for tests and demonstrations. It starts, stops, pauses and partitions real nodes, and
 * owns their directory. It also has links that cut a client off, and a filter for JRaft's log. Tests may call it from
 * any thread.
 */
@NullMarked
package io.lockstep.node.embedded;

import org.jspecify.annotations.NullMarked;
