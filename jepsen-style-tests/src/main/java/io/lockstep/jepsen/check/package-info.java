/**
 * The checkers: pure functions from a history, and perhaps the cluster's log of changes, to a verdict with reasons.
 * They use no I/O and no threads, and a clock only to limit a search. Any thread may call them. A checker that cannot
 * decide says UNKNOWN, never VALID.
 */
@NullMarked
package io.lockstep.jepsen.check;

import org.jspecify.annotations.NullMarked;
