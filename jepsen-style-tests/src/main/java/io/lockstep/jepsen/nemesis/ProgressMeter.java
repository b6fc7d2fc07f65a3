package io.lockstep.jepsen.nemesis;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.cluster.ProbeLoad;
import io.lockstep.harness.network.PartitionableNetwork.Link;
import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Wraps a slow fault, and counts its terms, lost leases and bytes. The cluster has recovered before each fault, so the
 * other faults of a run add nothing to these counts.
 *
 * <p>Each member has a client that renews a lease through it. The client stays with a member that is only slow.
 *
 * <p>Under a CPU limit it counts failed calls instead of bytes. It sends these calls itself, since a workload's clients
 * wait for their responses, and so spare a member that is behind.
 */
final class ProgressMeter implements Fault {
    private static final long RENEW_PAUSE_MILLIS = 500;
    private static final long POLL_MILLIS = 50;
    private static final ProbeLoad.Spec PROBES =
            new ProbeLoad.Spec(ProbeLoad.Calls.WITHOUT_EFFECT, 20, Duration.ofSeconds(5));

    private final Cluster cluster;
    private final FaultKind kind;
    private final List<Integer> slow;
    private final Fault fault;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final BackgroundThreadGroup holders = new BackgroundThreadGroup();
    /** Each holder's thread adds its outcome, and the nemesis thread reads them. */
    private final List<FaultProgress.Lease> leases = new CopyOnWriteArrayList<>();
    /** The members that were seen down. A restart can outlast a lease. The holders' threads share this set. */
    private final Set<Integer> killed = ConcurrentHashMap.newKeySet();

    private final Map<Link, Long> bytesBefore = new HashMap<>();
    private double snapshotsBefore;
    private long termBefore;
    private long beganNanos;
    private boolean injected;
    private ProbeLoad.Result probes = ProbeLoad.Result.NONE;
    private List<FaultProgress> measured = List.of();

    ProgressMeter(Cluster cluster, FaultKind kind, List<Integer> slow, Fault fault) {
        this.cluster = cluster;
        this.kind = kind;
        this.slow = slow;
        this.fault = fault;
    }

    @Override
    public ProblemList begin() throws IOException {
        for (int node : cluster.nodes()) {
            channels.add(NettyChannelBuilder.forAddress(cluster.host(node), cluster.clientPort())
                    .usePlaintext()
                    .build());
            SlowFaults.others(cluster, node)
                    .forEach(to -> bytesBefore.put(new Link(node, to), bytes(new Link(node, to))));
        }
        for (int node : cluster.nodes()) {
            if (!Wait.until(Nemesis.RECOVERY, RENEW_PAUSE_MILLIS, () -> startHolder(node))) {
                return ProblemList.of("n" + node + " granted no lease before the fault");
            }
        }
        snapshotsBefore = snapshots();
        termBefore = term();
        beganNanos = System.nanoTime();
        injected = true;
        if (kind.restartsUnderLimit()) {
            killed.addAll(slow); // they are down too briefly for a holder to see it
        }
        return fault.begin();
    }

    private boolean startHolder(int node) {
        try {
            LeaseClock lease = new LeaseClock(node, channels.get(node - 1));
            holders.start("lease-at-n" + node, () -> hold(lease, node));
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    private void hold(LeaseClock lease, int node) {
        while (holders.isWorking()) {
            lease.renew(channelFor(node));
            Wait.millis(RENEW_PAUSE_MILLIS);
        }
        if (Wait.until(FaultProgress.TTL, RENEW_PAUSE_MILLIS, () -> lease.renew(channelFor(node)))) {
            leases.add(lease.outcome());
        }
    }

    private ManagedChannel channelFor(int node) {
        int chosen = Stream.concat(Stream.of(node), cluster.nodes().stream())
                .filter(this::canRenew)
                .findFirst()
                .orElse(node);
        ManagedChannel channel = channels.get(chosen - 1);
        channel.resetConnectBackoff(); // after a slow start, gRPC's backoff could outlast the lease
        return channel;
    }

    /**
     * Holders avoid a member that was killed, is paused or cut off, or whose disk has stopped. Without a disk it can't
     * save a new term, so it can't follow a new leader. Nor can a member whose peer port is blocked.
     */
    private boolean canRenew(int node) {
        if (!cluster.isAlive(node)) {
            killed.add(node);
        }
        return !killed.contains(node)
                && !cluster.isStopped(node)
                && !cluster.isCutOff(node)
                && !((kind.stopsDisks() || kind.blocksPeerPort()) && slow.contains(node));
    }

    @Override
    public ProblemList sustain(long millis) throws IOException {
        if (injected && kind.limitsCpu()) {
            probes = ProbeLoad.run(channelsOfRunningMembers(), PROBES, Duration.ofMillis(millis));
            return ProblemList.NONE;
        }
        return injected ? fault.sustain(millis) : ProblemList.NONE;
    }

    /** Waits until the channels have reconnected, since a call would fail at once before that. */
    private List<ManagedChannel> channelsOfRunningMembers() {
        List<ManagedChannel> running = cluster.nodes().stream()
                .filter(node -> cluster.isAlive(node) && !cluster.isStopped(node))
                .map(node -> channels.get(node - 1))
                .toList();
        running.forEach(ManagedChannel::resetConnectBackoff);
        Wait.until(
                PROBES.timeout(),
                POLL_MILLIS,
                () -> running.stream().allMatch(channel -> channel.getState(true) == ConnectivityState.READY));
        return running;
    }

    @Override
    public ProblemList end() throws IOException {
        try {
            return injected ? endAndMeasure() : ProblemList.NONE;
        } finally {
            holders.stop();
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    private ProblemList endAndMeasure() throws IOException {
        long terms = Math.max(0, term() - termBefore);
        // A lease may expire just when the leader can write again, and the slow member has yet to get all its bytes.
        ProblemList problems = Fault.attempt(fault::end).and(cluster.awaitService(Nemesis.RECOVERY));
        holders.join(System.nanoTime() + Nemesis.RECOVERY.toNanos());
        FaultProgress.Traffic traffic = new FaultProgress.Traffic(
                busiestLinkTo(slow::contains),
                busiestLinkTo(node -> !slow.contains(node)),
                snapshots() != snapshotsBefore);
        measured = List.of(new FaultProgress(kind, beganNanos, terms, leases, traffic, probes));
        return problems.and(
                ProblemList.unless(leases.size() == cluster.size(), "a keep-alive got no answer after the fault"));
    }

    /** Returns the highest term that a member reports. On a busy machine, all may miss the first request. */
    private long term() {
        return Wait.poll(Nemesis.RECOVERY, RENEW_PAUSE_MILLIS, this::reportedTerm, term -> term > 0);
    }

    private long reportedTerm() {
        return cluster.nodes().stream()
                .map(cluster::status)
                .flatMap(Optional::stream)
                .mapToLong(NodeStatus::term)
                .max()
                .orElse(0);
    }

    private long bytes(Link link) {
        return kind.countsBytes() ? cluster.injectors().traffic().bytesSent(link.from(), link.to()) : 0;
    }

    private long busiestLinkTo(Predicate<Integer> receiver) {
        return bytesBefore.entrySet().stream()
                .filter(before -> receiver.test(before.getKey().to()))
                .mapToLong(before -> bytes(before.getKey()) - before.getValue())
                .max()
                .orElse(0);
    }

    private double snapshots() throws IOException {
        double installed = 0;
        for (int node : slow) {
            installed += ClusterFaults.metric(
                    cluster, node, cluster.kind().snapshots().installed());
        }
        return installed;
    }

    @Override
    public List<FaultProgress> progress() {
        return measured;
    }

    @Override
    public List<WritePause> writePauses() {
        return fault.writePauses();
    }

    @Override
    public String detail() {
        return fault.detail()
                + (measured.isEmpty() ? "" : ", " + measured.get(0).describe());
    }
}
