/**
 * The systems that can be measured, and their comparison under the same loads. Each system is a cluster of processes on
 * loopback. The code runs on the caller's thread, and kills every process that it has started.
 */
@NullMarked
package io.lockstep.bench.compare;

import org.jspecify.annotations.NullMarked;
