/**
 * Decides when leadership changes: when a leader transfers leadership or withdraws because it is stalled, and when the
 * followers replace a lost leader. The classes with the rules have no clock or I/O. {@code LeadershipDriver} and
 * {@code Failover} run them on the Raft group's two timer threads.
 */
@NullMarked
package io.lockstep.node.raft.leadership;

import org.jspecify.annotations.NullMarked;
