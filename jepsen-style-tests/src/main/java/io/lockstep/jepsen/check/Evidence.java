package io.lockstep.jepsen.check;

import io.lockstep.harness.cluster.Life;
import io.lockstep.jepsen.history.Operation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * What a run leaves to judge.
 *
 * @param history in order of invocation
 * @param originNanos what times are told from
 * @param lives the processes of each node, by node; empty if nobody noted them
 */
public record Evidence(List<Operation> history, long originNanos, Map<Integer, List<Life>> lives) {
    public Evidence {
        history = List.copyOf(history);
        lives = Map.copyOf(lives);
    }

    /**
     * Since when the process that ran on a node at some time has been a member: the beginning of time if nobody noted it, its end if the process was
     * none any more.
     */
    long memberSince(int node, long nanos) {
        return lives.getOrDefault(node, List.of()).stream()
                .filter(life -> life.startedNanos() <= nanos)
                .max(Comparator.comparingLong(Life::startedNanos))
                .map(life -> life.removedNanos() <= nanos ? Long.MAX_VALUE : life.startedNanos())
                .orElse(Long.MIN_VALUE);
    }
}
