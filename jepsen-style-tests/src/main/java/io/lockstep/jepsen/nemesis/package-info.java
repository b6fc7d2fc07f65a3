/**
 * The faults, and the nemesis that injects them. A seed decides the kind, time and target of each fault. One thread
 * injects each fault, verifies its effect, undoes it and records it.
 *
 * <p>To add a fault, implement {@code Fault}; {@code Fault.of} is enough for most. Both {@code begin} and {@code end}
 * verify their effect, and return a {@code ProblemList}. Then add a row to {@code FaultKind}: the group, the nodes to
 * hit, whether the cluster must keep accepting writes meanwhile, and the code.
 *
 * <p>A new group goes at the end of {@code FaultKind.Group}, because the soak's seeds depend on the order. It needs a
 * line in the help in {@code TestCommandOptions}, and changes the totals that {@code FaultMatrixTest} expects. Four
 * methods have a default, so the compiler won't remind you to add the group: {@code isForAnyServer} if it does not work
 * with etcd, {@code flagsFor} if the servers need flags, {@code repairMillis} if undoing it takes seconds, and
 * {@code isSpecial} if {@code -n all} should leave it out.
 */
@NullMarked
package io.lockstep.jepsen.nemesis;

import org.jspecify.annotations.NullMarked;
