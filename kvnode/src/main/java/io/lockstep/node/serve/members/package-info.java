/**
 * Makes Raft's configuration follow the replicated member list. The list is authoritative: a change of members is first
 * committed as a command. The leader then changes Raft's configuration to match, in small steps ({@code MembershipPlanner}),
 * and records each step with another command. If the leader is lost in between, the next leader compares the list with
 * the configuration and continues. {@code MembershipReconciler} has a thread of its own; {@code wiring} connects it with the
 * Raft group.
 */
@NullMarked
package io.lockstep.node.serve.members;

import org.jspecify.annotations.NullMarked;
