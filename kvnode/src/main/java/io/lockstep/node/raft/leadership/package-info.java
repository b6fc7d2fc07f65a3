/**
 * Decides who leads: when a leader hands over or abstains, and when followers replace it. The rules have no clock or I/O.
 * LeadershipDriver and Failover run them on the group's two timer threads.
 */
@NullMarked
package io.lockstep.node.raft.leadership;

import org.jspecify.annotations.NullMarked;
