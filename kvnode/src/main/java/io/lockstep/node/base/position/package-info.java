/**
 * Turns a time into a position in a log, for both the state's history and the archive, and detects the wrong clocks
 * that make this hard. It is pure, so any thread may use it.
 */
@NullMarked
package io.lockstep.node.base.position;

import org.jspecify.annotations.NullMarked;
