/**
 * The event loops that serve connections, and the factory for other threads. A node has two groups of event loops: one
 * for consensus between members, and one for clients and the calls to other members on their behalf. A shared group
 * would be a quarter faster for a single client, but a flood of new clients would then delay heartbeats and cause an
 * election.
 */
@NullMarked
package io.lockstep.node.base.loops;

import org.jspecify.annotations.NullMarked;
