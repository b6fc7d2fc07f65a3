package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.ProgramCopy;
import io.lockstep.harness.process.Wait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The nodes that a fault hits. */
enum FaultTarget {
    LEADER,
    FOLLOWER,
    ALL_FOLLOWERS,
    /** The leader half of the time, since its faults matter most; otherwise a random node. */
    LEADER_OR_ONE,
    ONE,
    TWO,
    MINORITY,
    MAJORITY,
    ALL,
    /** The node from which one copy of the user's program has last read. */
    READ_BY_COPY,
    /** No nodes: the fault chooses its own target. */
    NONE;

    private static final int LEADER_ATTEMPTS = 40;
    private static final int LEADER_RETRY_MILLIS = 100;

    /** @param pick a random number that decides between the possible nodes */
    List<Integer> nodes(Cluster cluster, int pick) {
        int size = cluster.size();
        return switch (this) {
            case LEADER -> List.of(leader(cluster));
            case FOLLOWER -> List.of(1 + (leader(cluster) + pick % (size - 1)) % size);
            case ALL_FOLLOWERS -> SlowFaults.others(cluster, leader(cluster));
            case LEADER_OR_ONE -> List.of(pick % 2 == 0 ? leader(cluster) : one(pick, size));
            case ONE -> List.of(one(pick, size));
            case TWO -> shuffled(cluster, pick).subList(0, 2);
            case MINORITY -> shuffled(cluster, pick).subList(0, (size - 1) / 2);
            case MAJORITY -> shuffled(cluster, pick).subList(0, size / 2 + 1);
            case ALL -> shuffled(cluster, pick);
            case READ_BY_COPY -> List.of(readByCopy(cluster, pick));
            case NONE -> List.of();
        };
    }

    private static int readByCopy(Cluster cluster, int pick) {
        List<ProgramCopy> copies = cluster.programs().running();
        if (copies.isEmpty()) {
            throw new IllegalStateException("the program had ended");
        }
        return copies.get(pick % copies.size()).link().lastReadMember();
    }

    private static int one(int pick, int size) {
        return 1 + pick / 2 % size;
    }

    static int leader(Cluster cluster) {
        for (int attempt = 0; attempt < LEADER_ATTEMPTS; attempt++) {
            Optional<Integer> leader = cluster.health().leader();
            if (leader.isPresent()) {
                return leader.get();
            }
            Wait.millis(LEADER_RETRY_MILLIS);
        }
        throw new IllegalStateException("no node reports that it is the leader");
    }

    private static List<Integer> shuffled(Cluster cluster, int pick) {
        List<Integer> nodes = new ArrayList<>(cluster.nodes());
        SplittableRandom random = new SplittableRandom(pick);
        for (int i = nodes.size() - 1; i > 0; i--) {
            Collections.swap(nodes, i, random.nextInt(i + 1));
        }
        return List.copyOf(nodes);
    }
}
