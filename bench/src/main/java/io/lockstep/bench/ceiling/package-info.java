/**
 * The null server, which uses the same gRPC stack as a node but answers from a map on the event loops. Its throughput
 * is the limit that the machine, the client and the network set, and so the ceiling for any comparison.
 */
@NullMarked
package io.lockstep.bench.ceiling;

import org.jspecify.annotations.NullMarked;
