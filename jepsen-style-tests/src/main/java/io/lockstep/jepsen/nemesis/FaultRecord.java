package io.lockstep.jepsen.nemesis;

import java.util.List;

/**
 * The record of one injected fault. Times are {@link System#nanoTime}.
 *
 * @param nodes the nodes that it hit, or the copy of the user's program
 * @param beganNanos when it was in effect
 * @param endedNanos when the nemesis began to undo it
 * @param effective whether both the fault and its undoing were verified
 * @param recoveryMillis the time from its end until every node had acknowledged a write; -1 if that never happened.
 *     An inner fault has the value of the fault around it
 * @param detail what was done, or why the fault was not effective
 * @param outage why the cluster accepted no writes during the fault; empty if it did, or did not have to
 */
public record FaultRecord(
        FaultKind kind,
        List<Integer> nodes,
        long beganNanos,
        long endedNanos,
        long recoveryMillis,
        boolean effective,
        String detail,
        String outage) {
    public FaultRecord {
        nodes = List.copyOf(nodes);
    }

    public FaultRecord withoutEffect(String reason) {
        return new FaultRecord(kind, nodes, beganNanos, endedNanos, recoveryMillis, false, reason, outage);
    }
}
