/**
 * The programs of {@code kv example}, which show what the consistency levels are for: a shop, a bank, a leaderboard, a
 * shared document and carts. Each is a class with a static {@code run} method that any thread may call. The method
 * starts its own threads, waits for them, and returns figures that show whether the example's invariant held. Every run
 * uses its own keys, and deletes them at the end.
 */
@NullMarked
package io.lockstep.examples;

import org.jspecify.annotations.NullMarked;
