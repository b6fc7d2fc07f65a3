/**
 * Turns a time into a place in a log, for the state's history and the archive alike, and notices the wrong clocks that
 * make this hard. It is pure, so any thread may use it.
 */
@NullMarked
package io.lockstep.node.position;

import org.jspecify.annotations.NullMarked;
