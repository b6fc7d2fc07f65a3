/**
 * Generates a load on any server of the etcd v3 API and measures it, as a closed loop (a fixed number of calls in
 * flight) or an open loop (a fixed rate). Calls start and complete on the client's event loops; in an open loop a pacer
 * thread starts them. The caller of {@link io.lockstep.bench.load.LoadGenerator} only waits.
 */
@NullMarked
package io.lockstep.bench.load;

import org.jspecify.annotations.NullMarked;
