/**
 * The servers that the harness can start, Lockstep and etcd, and their command lines. The values are immutable. The
 * fault tests, the lab and the benchmarks choose one and pass it to a cluster.
 */
@NullMarked
package io.lockstep.harness.server;

import org.jspecify.annotations.NullMarked;
