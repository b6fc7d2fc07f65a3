/**
 * The {@code managed} workload: users of the recipes that manage their own leases and retries (leader latch, mutex,
 * update, queue worker), and their checkers. Each user has its own thread; the checkers are pure functions.
 */
@NullMarked
package io.lockstep.jepsen.recipe.managed;

import org.jspecify.annotations.NullMarked;
