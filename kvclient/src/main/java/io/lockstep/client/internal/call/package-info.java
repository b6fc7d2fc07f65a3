/**
 * One call to the cluster: its endpoint, its attempts and its failure. The event loop runs it after the first attempt, and
 * {@code Delivery} passes the result to a thread of the user's. Like every package named {@code internal}, this is no API.
 */
@NullMarked
package io.lockstep.client.internal.call;

import org.jspecify.annotations.NullMarked;
