/**
 * The workloads: what the clients do, and how the results are checked. A workload hands out actions to the client
 * threads and learns from their results. It is thread safe and does no I/O. Written values are unique in a run.
 */
@NullMarked
package io.lockstep.jepsen.workload;

import org.jspecify.annotations.NullMarked;
