package io.lockstep.bench.slow;

import io.lockstep.bench.compare.MinMedianMax;
import io.lockstep.bench.crowd.CrowdCluster;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.harness.cluster.LoopbackCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Kills or freezes the leader, or breaks connections in ways that members must not take for its death. */
final class LeaderLoss {
    static final String KILL_REQUIREMENT = "no failed call or wrong response";
    static final String LINK_REQUIREMENT = "no new term or wrong response";

    /** Longer than any member waits before it asks for votes. */
    private static final int LINK_FAULT_SECONDS = 3;

    private LeaderLoss() {}

    /** @param freezes whether the leader falls silent instead of crashing, as when its machine dies */
    static Outcome lose(CrowdCluster cluster, boolean freezes, int rounds, Consumer<String> progress)
            throws IOException, InterruptedException {
        LoopbackCluster members = cluster.members();
        List<ClientImpact> results = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            int leader = cluster.leader();
            List<String> survivors = new ArrayList<>(members.endpoints());
            survivors.remove(leader);
            try (GrpcConnections connections = cluster.connect(survivors)) {
                ClientImpact.of(connections.channel(0), () -> {}); // warms the restarted member up
                results.add(ClientImpact.of(connections.channel(0), () -> {
                    if (freezes) {
                        members.freeze(leader);
                        TimeUnit.SECONDS.sleep(LINK_FAULT_SECONDS);
                    }
                    members.kill(leader);
                }));
            }
            progress.accept(results.get(round).text());
            members.restart(leader);
            members.awaitReady();
        }
        return sum(freezes || results.stream().allMatch(each -> each.failed() == 0), results);
    }

    /** The load calls the leader and the follower that {@link SlowCluster#follower} does not name. */
    static Outcome breakLinks(SlowCluster cluster, int rounds, LoadGenerator.Work fault)
            throws IOException, InterruptedException {
        List<ClientImpact> results = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            List<String> spared = cluster.endpoints(SlowCluster.others(cluster.follower()));
            try (GrpcConnections connections = GrpcConnections.toMembersThatAreUp(spared, null)) {
                results.add(ClientImpact.of(connections.channel(0), () -> {
                    fault.run();
                    TimeUnit.SECONDS.sleep(LINK_FAULT_SECONDS);
                    cluster.heal();
                }));
            }
        }
        return sum(results.stream().allMatch(each -> each.terms() == 0), results);
    }

    /** A wrong response misses every requirement. The outcome's value is the median pause. */
    static Outcome sum(boolean met, List<ClientImpact> results) {
        MinMedianMax pauses =
                MinMedianMax.of(results.stream().map(ClientImpact::pauseMillis).toList());
        long wrong = results.stream().mapToLong(each -> each.calls().wrong()).sum();
        return Outcome.of(
                        met && wrong == 0,
                        "median pause %,.0f ms, longest %,.0f; %,d failed, %d wrong, %d new terms",
                        pauses.median(),
                        pauses.greatest(),
                        results.stream().mapToLong(ClientImpact::failed).sum(),
                        wrong,
                        results.stream().mapToLong(ClientImpact::terms).sum())
                .withValue(pauses.median());
    }
}
