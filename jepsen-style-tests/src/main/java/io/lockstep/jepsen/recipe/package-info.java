/**
 * Users of the Java client's recipes (locks, semaphores, barriers, counters and queues), and their checkers. Each user
 * has its own thread, and records what it does and learns. The checkers are pure functions of these records and of the
 * log of all changes.
 */
@NullMarked
package io.lockstep.jepsen.recipe;

import org.jspecify.annotations.NullMarked;
