/**
 * Situations with slow disks, far or thin links or little CPU, and what a cluster must achieve in each. The command's
 * thread injects the faults and waits; the loads have their own threads.
 */
@NullMarked
package io.lockstep.bench.slow;

import org.jspecify.annotations.NullMarked;
