/**
 * Counts and times calls, and registers metrics that are read when they are scraped. Any thread may call.
 */
@NullMarked
package io.lockstep.node.rpc.metrics;

import org.jspecify.annotations.NullMarked;
