/**
 * {@code kv lab} runs the same workload at every consistency level at once, on a cluster that suffers a partition, a
 * slow link and the crash of its leader. {@link io.lockstep.lab.Experiment} records the outcome of every call, {@link
 * io.lockstep.lab.Analysis} computes figures and series from them, and {@link io.lockstep.lab.LabPage} and {@link
 * io.lockstep.lab.LabTable} show the results. The caller's thread injects the faults and analyses, another thread sends
 * the calls, and gRPC's threads record the responses.
 */
@NullMarked
package io.lockstep.lab;

import org.jspecify.annotations.NullMarked;
