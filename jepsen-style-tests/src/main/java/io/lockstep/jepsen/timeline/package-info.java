/**
 * Explains a failed run of the user's program. It turns what the links and a watch have observed into sentences, and
 * chooses those that the failure names. These classes have no threads, clock or I/O; {@code jepsen.run} calls them.
 */
@NullMarked
package io.lockstep.jepsen.timeline;

import org.jspecify.annotations.NullMarked;
