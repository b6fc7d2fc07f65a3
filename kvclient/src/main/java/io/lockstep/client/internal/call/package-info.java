/**
 * Runs one call to the cluster: chooses its endpoint, retries it and classifies its failure. After the first attempt,
 * the event loop owns the call, and {@code ResultDelivery} passes the result to a user's thread. Like every {@code internal}
 * package, this is not part of the API.
 */
@NullMarked
package io.lockstep.client.internal.call;

import org.jspecify.annotations.NullMarked;
