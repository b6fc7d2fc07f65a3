/**
 * The workloads: what the clients do, and how the results are checked. A workload hands out actions to the client
 * threads and learns from their results. It is thread safe and does no I/O. Written values are unique in a run.
 *
 * <p>To add a workload, implement {@code Workload}, as {@code CounterWorkload} does; {@code finalReads} must read
 * everything that was written. The general checkers run for every workload. A rule of your own is a checker in
 * {@code jepsen.check}, tested with a valid and an invalid history, and called from {@code Workload.check}. In
 * {@code WorkloadCatalog}, add the name to the end of {@code NAMES} and a case to {@code create}, and say whether it depends
 * on time or on Lockstep's extensions. Last, add a line to the help in {@code TestCommandOptions}.
 */
@NullMarked
package io.lockstep.jepsen.workload;

import org.jspecify.annotations.NullMarked;
