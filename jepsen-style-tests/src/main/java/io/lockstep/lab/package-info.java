/**
 * {@code kv lab} runs the same workload at every consistency level at once, on a cluster that suffers a partition, a
 * slow link and the crash of its leader. {@link io.lockstep.lab.Experiment} records the outcome of every call, {@link
 * io.lockstep.lab.SampleAnalyzer} computes figures and series from them, and {@link io.lockstep.lab.LabPage} and {@link
 * io.lockstep.lab.TerminalResultTable} show the results. The caller's thread injects the faults and analyses, another thread sends
 * the calls, and gRPC's threads record the responses.
 *
 * <p>The lab does not use the runner of the fault tests, which would distort its figures: that runner's clients wait for
 * each response, and its nemesis prolongs a fault until writes succeed. That runner also needs a process for each member.
 */
@NullMarked
package io.lockstep.lab;

import org.jspecify.annotations.NullMarked;
