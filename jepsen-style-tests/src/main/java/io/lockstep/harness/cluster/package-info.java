/**
 * A cluster of real server processes that can be started, stopped, partitioned and repaired. The fault tests, the lab
 * and the benchmarks share it, so the harness knows nothing of workloads, histories or checkers. The thread that starts
 * a cluster and the thread that injects faults call it, but never both for the same member.
 */
@NullMarked
package io.lockstep.harness.cluster;

import org.jspecify.annotations.NullMarked;
