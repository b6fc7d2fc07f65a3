package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.HistoryRecorder;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.workload.Workload;
import java.util.List;
import java.util.Optional;

/**
 * Reads everything on every node once the faults are over: otherwise the loss of an acknowledged write could go
 * unnoticed.
 */
record FinalReads(Cluster cluster, Workload workload, HistoryRecorder recorder, long seed) {
    private static final int ATTEMPTS = 5;

    /** Returns the first read that was not answered, if there is one. */
    Optional<String> run() {
        for (int node : cluster.nodesOfAllSites()) {
            try (NodeClient connection = NodeClient.of(cluster, node)) {
                int threads =
                        ClientWorkerPool.THREADS + cluster.nodesOfAllSites().size();
                ClientWorker.Settings settings =
                        new ClientWorker.Settings(ClientWorkerPool.THREADS + node - 1, threads, seed, 0, false, false);
                ClientWorker.Target target = new ClientWorker.Target(node, connection);
                ClientWorker reader = new ClientWorker(settings, List.of(target), workload, recorder, () -> false);
                for (Action read : workload.finalReads()) {
                    if (!isAnswered(reader, read, target)) {
                        return Optional.of("n" + node + " does not answer " + read + " after all faults were undone");
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isAnswered(ClientWorker reader, Action read, ClientWorker.Target target) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (reader.perform(read, target).outcome() == Outcome.OK) {
                return true;
            }
        }
        return false;
    }
}
