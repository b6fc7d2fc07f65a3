package io.lockstep.jepsen.nemesis;

import io.grpc.Status;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.ThreadPerTaskExecutor;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader to remove two members at once, and partitions the leader as soon as it refuses one removal. The
 * leader must refuse it, because JRaft can serve stale reads if several voters change at once.
 */
final class ConcurrentMemberRemovalFault implements Fault {
    private static final int REFUSED_WITHIN_MILLIS = 4_000;

    /** The leader's response to a removal. */
    private enum Removal {
        ACKNOWLEDGED,
        REFUSED,
        OPEN
    }

    private final Cluster cluster;
    private final int asked;
    private final List<Integer> leaving;
    private final Fault apart;
    private final Map<Integer, Long> members = new HashMap<>();
    private final Map<Integer, CompletableFuture<Removal>> removals = new TreeMap<>();

    /** @param leader the node that is asked to remove two others */
    ConcurrentMemberRemovalFault(Cluster cluster, List<Integer> leader) {
        this.cluster = cluster;
        this.asked = leader.get(0);
        this.leaving =
                cluster.nodes().stream().filter(node -> node != asked).limit(2).toList();
        this.apart = NetworkFaults.partition(cluster, leader);
    }

    @Override
    public ProblemList begin() throws IOException {
        leaving.forEach(node -> members.put(node, ClusterFaults.member(cluster, node)));
        cluster.allowExit(leaving);
        long sentNanos = System.nanoTime();
        KvClient client = cluster.admin(asked).connect();
        members.forEach((node, member) ->
                removals.put(node, client.cluster().remove(member).handle((response, failure) -> outcomeOf(failure))));
        CompletableFuture.allOf(removals.values().toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(client::close, new ThreadPerTaskExecutor());
        ProblemList problems = awaitRefusal();
        removals.forEach((node, removal) -> {
            if (removal.getNow(Removal.OPEN) != Removal.REFUSED) {
                cluster.recordRemoval(node, sentNanos);
            }
        });
        return problems.and(apart.begin());
    }

    private static Removal outcomeOf(@Nullable Throwable failure) {
        if (failure == null) {
            return Removal.ACKNOWLEDGED;
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        boolean refused = cause instanceof ClientException known
                && (known.code() == Status.Code.FAILED_PRECONDITION
                        || known.reason().startsWith("lockstep: voters change one at a time"));
        return refused ? Removal.REFUSED : Removal.OPEN;
    }

    /**
     * Waits until one removal is refused, which means that the other one was accepted. If the second request arrives
     * late, both are accepted and the fault has no effect.
     */
    private ProblemList awaitRefusal() {
        for (int waited = 0; waited < REFUSED_WITHIN_MILLIS; waited++) {
            if (removals.values().stream().anyMatch(removal -> removal.getNow(Removal.OPEN) == Removal.REFUSED)) {
                return ProblemList.NONE;
            }
            Wait.millis(1);
        }
        return ProblemList.of("neither of two removals was refused");
    }

    /**
     * Removes both members for good and adds them again without their data, one after the other. Stops at the first
     * problem.
     */
    @Override
    public ProblemList end() throws IOException {
        ProblemList problems = apart.end();
        for (int node : removals.keySet()) {
            if (problems.isEmpty()) {
                problems = ClusterFaults.remove(cluster, asked, node, members.getOrDefault(node, 0L));
            }
            if (problems.isEmpty()) {
                problems = ClusterFaults.awaitEnd(cluster, node);
            }
            if (problems.isEmpty()) {
                problems = ClusterFaults.rejoin(cluster, asked, node);
            }
        }
        return problems;
    }

    @Override
    public String detail() {
        boolean acknowledged = removals.values().stream().anyMatch(removal -> removal.join() == Removal.ACKNOWLEDGED);
        return ", of the removals of " + Nemesis.names(leaving) + " one was refused, the other "
                + (acknowledged ? "acknowledged" : "left open");
    }
}
