/**
 * The command line of the fault tests, {@code kv jepsen}. Each command runs on the caller's thread. The packages below
 * run the tests, on clusters that {@code io.lockstep.harness} starts.
 */
@NullMarked
package io.lockstep.jepsen;

import org.jspecify.annotations.NullMarked;
