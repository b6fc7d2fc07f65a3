package io.lockstep.jepsen.check;

import io.lockstep.harness.cluster.ProcessLifetime;
import io.lockstep.jepsen.history.Operation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The input for a workload's checkers.
 *
 * @param history the operations, in order of invocation
 * @param originNanos the time from which reports count seconds
 * @param lives the lifetimes of each node's processes; empty if they were not recorded
 */
public record CheckerInput(List<Operation> history, long originNanos, Map<Integer, List<ProcessLifetime>> lives) {
    public CheckerInput {
        history = List.copyOf(history);
        lives = Map.copyOf(lives);
    }

    /**
     * Returns since when the process that ran on a node at this time has been a member. Returns {@code Long.MIN_VALUE}
     * if that was not recorded, and {@code Long.MAX_VALUE} if the member had been removed.
     */
    long memberSince(int node, long nanos) {
        return lives.getOrDefault(node, List.of()).stream()
                .filter(lifetime -> lifetime.startedNanos() <= nanos)
                .max(Comparator.comparingLong(ProcessLifetime::startedNanos))
                .map(lifetime -> lifetime.removedNanos() <= nanos ? Long.MAX_VALUE : lifetime.startedNanos())
                .orElse(Long.MIN_VALUE);
    }
}
