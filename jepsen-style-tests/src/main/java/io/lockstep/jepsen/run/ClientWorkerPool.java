package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.jepsen.client.JetcdAdapter;
import io.lockstep.jepsen.client.KvClientAdapter;
import io.lockstep.jepsen.client.SessionToken;
import io.lockstep.jepsen.history.HistoryRecorder;
import io.lockstep.jepsen.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The client threads of a run. Closing this object closes their connections. */
final class ClientWorkerPool implements AutoCloseable {
    static final int THREADS = 10;

    private final TestOptions options;
    private final Cluster cluster;
    private final boolean sessions;
    private final List<ClientWorker.Target> connections = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    /** @param keepGoing whether the threads should start another action */
    ClientWorkerPool(
            TestOptions options,
            Cluster cluster,
            Workload workload,
            HistoryRecorder recorder,
            BooleanSupplier keepGoing) {
        this.options = options;
        this.cluster = cluster;
        this.sessions = workload.hasSessions();
        for (int thread = 0; thread < THREADS; thread++) {
            List<ClientWorker.Target> targets = targets(thread);
            connections.addAll(targets);
            ClientWorker.Settings settings = new ClientWorker.Settings(
                    thread,
                    THREADS + cluster.nodesOfAllSites().size(),
                    options.seed(),
                    THREADS * 1_000_000L / options.operationsPerSecond(),
                    options.staleAsLinearizable(),
                    sessions);
            threads.add(
                    new Thread(new ClientWorker(settings, targets, workload, recorder, keepGoing), "client-" + thread));
        }
    }

    /** Returns the threads, which the caller starts. */
    List<Thread> threads() {
        return threads;
    }

    /**
     * Connects a thread to one node, or a session to all nodes. Half of the sessions use the Java client, and half
     * jetcd.
     */
    private List<ClientWorker.Target> targets(int thread) {
        if (!sessions) {
            int node = 1 + thread % cluster.nodesOfAllSites().size();
            return List.of(
                    new ClientWorker.Target(node, options.library().connect(cluster.host(node), cluster.clientPort())));
        }
        SessionToken token = new SessionToken();
        boolean keepsToken = !options.staleAsLinearizable();
        List<ClientWorker.Target> targets = new ArrayList<>();
        for (int node : cluster.nodes()) {
            String host = cluster.host(node);
            targets.add(new ClientWorker.Target(
                    node,
                    thread < THREADS / 2
                            ? new KvClientAdapter(host, cluster.clientPort(), token, keepsToken)
                            : new JetcdAdapter(host, cluster.clientPort(), token, keepsToken)));
        }
        return List.copyOf(targets);
    }

    @Override
    public void close() {
        connections.forEach(target -> target.adapter().close());
    }
}
