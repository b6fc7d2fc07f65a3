/**
 * Compares the members' sync times and round trips. It names a slow disk or link, and decides whether another voter
 * would be a much faster leader. The stall watchdog's thread runs it, and acts on that decision.
 */
@NullMarked
package io.lockstep.node.raft.latency;

import org.jspecify.annotations.NullMarked;
