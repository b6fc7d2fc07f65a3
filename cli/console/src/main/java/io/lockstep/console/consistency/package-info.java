/**
 * Reads and writes at one member at a chosen consistency level, and reports each call's latency and staleness bound. A
 * refused call is an ordinary result here. Any thread may call; the calls block.
 */
@NullMarked
package io.lockstep.console.consistency;

import org.jspecify.annotations.NullMarked;
