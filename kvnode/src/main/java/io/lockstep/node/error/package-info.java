/**
 * The closed set of errors, with the gRPC codes and the exact texts that clients match. {@link KvException} has their
 * three kinds: rejected, failed and unknown. {@link NoLeaderTimeout} decides how long a call waits for a leader. Any
 * package and any thread may use it, and it depends on no other package of the server.
 */
@NullMarked
package io.lockstep.node.error;

import org.jspecify.annotations.NullMarked;
