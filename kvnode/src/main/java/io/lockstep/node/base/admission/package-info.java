/**
 * Admission control: which call starts, which waits, and which is refused. {@link FairQueue} is the policy, {@link Budget}
 * its thread-safe shell, and {@link AdmissionControl} ticks a node's budgets and reports their refusals. {@link SlowClients}
 * decides when a client is dropped. The package owns no thread. Any package may use it. This is not an API.
 */
@NullMarked
package io.lockstep.node.base.admission;

import org.jspecify.annotations.NullMarked;
