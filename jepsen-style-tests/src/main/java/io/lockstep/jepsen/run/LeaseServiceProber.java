package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeProbe;
import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.jepsen.client.KeepAliveCall;
import io.lockstep.jepsen.nemesis.Nemesis;
import io.lockstep.jepsen.participant.LeaseConditions.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Measures when each node works for leases. A write shows that the log commits and that the node keeps up. A keep-alive
 * shows that the leader applies the log too, which it must do to end a lease. Neither changes the store.
 */
final class LeaseServiceProber implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** A slower probe does not count, since the manual promises no bound while commits are slow. */
    private static final Duration PROMPT = Duration.ofMillis(300);

    /** The longest time between two probes of a node that works. */
    static final Duration MAX_GAP = PAUSE.plus(PROMPT);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long UNUSED_LEASE = 1;

    private final List<NodeProbe> nodes = new ArrayList<>();
    private final BackgroundThreadGroup background = new BackgroundThreadGroup();

    /** Filled by the probing threads, read by the owner. */
    private final Queue<Probe> probes = new ConcurrentLinkedQueue<>();

    void start(Cluster cluster) {
        for (int number : cluster.nodesOfAllSites()) {
            NodeProbe node = new NodeProbe(cluster.host(number), cluster.clientPort());
            nodes.add(node);
            background.repeat("lease-probe-n" + number, PAUSE.toMillis(), () -> probe(node, number));
        }
    }

    private void probe(NodeProbe node, int number) {
        long sentNanos = System.nanoTime();
        node.write(0, TIMEOUT).ifPresent(revision -> {
            boolean answered = KeepAliveCall.send(node.channel(), UNUSED_LEASE, TIMEOUT.toMillis())
                    .isPresent();
            long nowNanos = System.nanoTime();
            if (answered && nowNanos - sentNanos <= PROMPT.toNanos()) {
                probes.add(new Probe(nowNanos, number, revision));
            }
        });
    }

    List<Probe> probes() {
        return probes.stream().sorted(Comparator.comparingLong(Probe::nanos)).toList();
    }

    /** May be repeated. */
    void stop() {
        background.join(System.nanoTime() + Nemesis.RECOVERY.toNanos());
        nodes.forEach(NodeProbe::close);
    }

    @Override
    public void close() {
        stop();
    }
}
