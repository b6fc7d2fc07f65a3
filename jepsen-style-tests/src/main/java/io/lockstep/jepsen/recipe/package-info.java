/**
 * Users of the Java client's recipes, such as locks, latches, counters and queues, and the rules that their answers must keep.
 * The records hold what a user did and learned; the checkers are pure functions of them and of the log of all changes.
 */
@NullMarked
package io.lockstep.jepsen.recipe;

import org.jspecify.annotations.NullMarked;
