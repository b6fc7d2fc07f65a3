/**
 * Measures how long writes and the expiry of leases are delayed when a leader fails. The commands {@code failover} and
 * {@code hung-disk} call it; a timer thread sends the puts.
 */
@NullMarked
package io.lockstep.bench.failover;

import org.jspecify.annotations.NullMarked;
