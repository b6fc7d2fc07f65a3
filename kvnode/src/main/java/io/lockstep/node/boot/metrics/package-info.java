/**
 * Prometheus metrics for the parts of the server that do not depend on Prometheus themselves. Those parts report on
 * their own threads, and any thread may scrape.
 */
@NullMarked
package io.lockstep.node.boot.metrics;

import org.jspecify.annotations.NullMarked;
