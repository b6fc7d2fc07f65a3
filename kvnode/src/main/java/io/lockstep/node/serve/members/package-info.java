/**
 * Keeps Raft's configuration consistent with the replicated member list, which is the source of truth. The package also
 * decides how a lost member is replaced, publishes this member's attributes, and transfers leadership on request.
 *
 * <p>A membership change is first committed as a command that changes the list. The leader then changes Raft's
 * configuration to match, in small steps that {@code MembershipPlanner} chooses, and records its progress with further
 * commands. If the leader fails partway through, the next leader compares the list with the configuration and
 * continues.
 *
 * <p>{@code MembershipReconciler} executes the steps on its own thread. Any thread may call the other classes.
 * {@code LocalMember} gives background work access to the Raft group and the state, and {@code NodeStatus} reports on them.
 */
@NullMarked
package io.lockstep.node.serve.members;

import org.jspecify.annotations.NullMarked;
