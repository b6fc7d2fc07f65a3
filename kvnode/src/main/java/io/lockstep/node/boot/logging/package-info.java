/**
 * The log of a node's process: its format, its files, and the filter for repeated lines. Logback calls it on any
 * thread.
 */
@NullMarked
package io.lockstep.node.boot.logging;

import org.jspecify.annotations.NullMarked;
