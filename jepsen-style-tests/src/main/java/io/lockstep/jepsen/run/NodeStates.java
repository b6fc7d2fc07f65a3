package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.process.Pause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Polls the status of each node, for the charts in the report. Each node has its own thread. */
public final class NodeStates implements AutoCloseable {
    public static final int EVERY_MILLIS = 250;

    /** The role that a node reports, or the reason why it does not answer. */
    public enum State {
        LEADS,
        FOLLOWS,
        KNOWS_NO_LEADER,
        /** The node has no process, or its new process has not answered yet. */
        DOWN,
        PAUSED,
        /** The process runs but does not answer. */
        SILENT
    }

    /**
     * @param term 0 if the node does not answer
     * @param cutOff whether the node is partitioned from a majority
     */
    public record Sample(long nanos, int node, State state, long term, boolean cutOff) {}

    private final ConcurrentLinkedQueue<Sample> samples =
            new ConcurrentLinkedQueue<>(); // filled by the polling threads, read by the owner
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean closed; // set by the owner, read by the polling threads

    /** Starts polling. The standby's nodes get the numbers after those of the first cluster. */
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

    /** Returns the samples in order of time. Call it after {@link #close}. */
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
