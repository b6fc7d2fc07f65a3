/**
 * The Prometheus metrics of the parts that do not know Prometheus themselves. Those parts report on their own threads,
 * and any thread may scrape.
 */
@NullMarked
package io.lockstep.node.metrics;

import org.jspecify.annotations.NullMarked;
