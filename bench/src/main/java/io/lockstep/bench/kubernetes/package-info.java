/**
 * Compares the CPU time, memory and latency of new clusters under a load like that of Kubernetes. The caller's thread
 * paces the calls and samples the members. Each cluster has one event loop, which owns the state of its load. Only the
 * command {@code compare} calls this package.
 */
@NullMarked
package io.lockstep.bench.kubernetes;

import org.jspecify.annotations.NullMarked;
