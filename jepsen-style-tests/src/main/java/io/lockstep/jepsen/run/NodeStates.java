package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.process.Pause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Asks each node again and again how it is, for the pictures of a run; a thread for each. */
public final class NodeStates implements AutoCloseable {
    public static final int EVERY_MILLIS = 250;

    /** What a node says of itself, or why it says nothing. */
    public enum State {
        LEADS,
        FOLLOWS,
        KNOWS_NO_LEADER,
        /** There is no process, or one that was started and has yet to answer. */
        DOWN,
        PAUSED,
        /** It runs and does not answer. */
        SILENT
    }

    /**
     * @param term 0 if it does not answer
     * @param cutOff from a majority
     */
    public record Sample(long nanos, int node, State state, long term, boolean cutOff) {}

    private final ConcurrentLinkedQueue<Sample> samples =
            new ConcurrentLinkedQueue<>(); // nodes' threads, then the owner
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean closed; // the owner to the nodes' threads

    /** Those of a standby are numbered on from these. */
    NodeStates(Cluster cluster) {
        observe(cluster, 0);
        if (cluster.hasStandby()) {
            observe(cluster.standby().cluster(), cluster.size());
        }
    }

    private void observe(Cluster cluster, int before) {
        for (int node : cluster.nodes()) {
            Thread thread = new Thread(() -> observe(cluster, node, before + node), "state-of-n" + (before + node));
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
        }
    }

    private void observe(Cluster cluster, int node, int number) {
        long lastToAnswer = 0;
        while (!closed) {
            long askedNanos = System.nanoTime();
            boolean cutOff = cluster.isCutOff(node);
            Optional<NodeStatus> status = cluster.health().status(node);
            long pid = cluster.pid(node);
            State silent = pid == 0 || pid != lastToAnswer
                    ? State.DOWN
                    : cluster.isStopped(node) ? State.PAUSED : State.SILENT;
            samples.add(new Sample(
                    askedNanos,
                    number,
                    status.map(NodeStates::stateOf).orElse(silent),
                    status.map(NodeStatus::term).orElse(0L),
                    cutOff));
            lastToAnswer = status.isPresent() ? pid : lastToAnswer;
            Pause.millis(EVERY_MILLIS - (System.nanoTime() - askedNanos) / 1_000_000);
        }
    }

    private static State stateOf(NodeStatus status) {
        if (!status.knowsLeader()) {
            return State.KNOWS_NO_LEADER;
        }
        return status.leads() ? State.LEADS : State.FOLLOWS;
    }

    /** In order of time; after the end. */
    List<Sample> samples() {
        return samples.stream().sorted(Comparator.comparingLong(Sample::nanos)).toList();
    }

    @Override
    public void close() {
        closed = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
