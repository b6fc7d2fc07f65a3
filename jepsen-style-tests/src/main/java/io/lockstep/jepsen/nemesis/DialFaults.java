package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.network.HostNames;
import io.lockstep.harness.network.PeerPortFirewall;
import io.lockstep.harness.network.PeerPortFirewall.Policy;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The other members can't dial a member, because its peer port is blocked or its name leads elsewhere. Unlike in a
 * partition, that member's own connections work, so a leader's heartbeats still arrive.
 */
final class DialFaults {
    private static final int MAX_RESETS = 10;
    private static final Duration REDIAL = Duration.ofSeconds(3);
    private static final long POLL_MILLIS = 200;

    private DialFaults() {}

    static FaultKind.Factory firewall(Policy policy) {
        return (cluster, nodes) -> {
            PeerPortFirewall firewall = cluster.injectors().firewall();
            return Fault.of(
                    () -> {
                        firewall.block(nodes.get(0), policy);
                        return ProblemList.NONE;
                    },
                    () -> firewall.open(nodes.get(0)));
        };
    }

    /** Drops or rejects the packets, by the seed. */
    static Fault eitherFirewall(Cluster cluster, List<Integer> nodes, int pick) {
        // The lowest bits have chosen the follower.
        return firewall(pick / 4 % 2 == 0 ? Policy.DROP : Policy.REJECT).on(cluster, nodes);
    }

    /** The names of two nodes lead to each other, as after two pods have swapped their IP addresses. */
    static Fault swappedNames(Cluster cluster, List<Integer> two) {
        return wrongNames(cluster, Map.of(two.get(0), two.get(1), two.get(1), two.get(0)));
    }

    /** One node's name leads to another node, whose own name stays right. */
    static Fault misdirectedName(Cluster cluster, List<Integer> nodes, int pick) {
        List<Integer> others = SlowFaults.others(cluster, nodes.get(0));
        // The lowest bits have chosen the node.
        return wrongNames(cluster, Map.of(nodes.get(0), others.get(pick / 16 % others.size())));
    }

    private static Fault wrongNames(Cluster cluster, Map<Integer, Integer> leadsTo) {
        HostNames names = cluster.injectors().names();
        return Fault.of(
                () -> {
                    names.misdirect(leadsTo);
                    return forceRedial(cluster, leadsTo);
                },
                () -> {
                    names.correct();
                    return ProblemList.NONE;
                });
    }

    /** Members look up a name only when they connect, and they may first try an address that they have cached. */
    private static ProblemList forceRedial(Cluster cluster, Map<Integer, Integer> leadsTo) throws IOException {
        BooleanSupplier isUsed =
                () -> leadsTo.values().stream().allMatch(cluster.injectors().names()::hasDialledItself);
        ProblemList ofResets = ProblemList.NONE;
        for (int attempt = 0; attempt < MAX_RESETS; attempt++) {
            ofResets = cluster.resetConnections(leadsTo.keySet());
            if (Wait.until(REDIAL, POLL_MILLIS, isUsed)) {
                return ProblemList.NONE;
            }
        }
        return ofResets.and(ProblemList.of("not every wrong name was dialled"));
    }
}
