/**
 * Compares the members' sync times and round-trip times. The package reports slow disks and links, and decides whether
 * another voter would be a much faster leader. The Raft group's watchdog thread, which also detects stalls, runs this
 * code and acts on the decision.
 */
@NullMarked
package io.lockstep.node.raft.latency;

import org.jspecify.annotations.NullMarked;
