package io.lockstep.bench.slow;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.disk.SlowSyncInjector;
import io.lockstep.harness.network.SlowLinkInjector.Shape;
import io.lockstep.harness.process.ClusterFeature;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Three members, numbered from 1, whose disks, links or CPUs can be slowed down. A fault that has no effect, or a cluster
 * that does not recover, is a {@link LoadFailedException}.
 */
final class SlowCluster implements AutoCloseable {
    static final Set<ClusterFeature> FEATURES = Set.of(ClusterFeature.SLOW_SYNCS, ClusterFeature.SLOW_LINKS);
    /** These leave out slow syncs, because intercepting each sync costs CPU time. */
    static final Set<ClusterFeature> CPU_FEATURES = Set.of(ClusterFeature.CPU_LIMITS, ClusterFeature.SLOW_LINKS);

    static final List<Integer> ALL = List.of(1, 2, 3);
    static final long POLL_MILLIS = 40;
    static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final ByteString PROBE_KEY = ByteString.copyFromUtf8("probe");

    private final MeasuredServer server;
    private final Cluster cluster;
    private final GrpcConnections members;
    private final Set<Integer> slowDisks = new HashSet<>();
    private final Set<Integer> refusing = new HashSet<>();

    /** Starts the members. {@link #heal} waits until they serve. */
    SlowCluster(MeasuredServer server, Path logs, Set<ClusterFeature> features) throws IOException {
        this.server = server;
        this.cluster = Cluster.start(new Cluster.Spec(server, ALL.size(), logs, features));
        this.members = connect(ALL, 1);
    }

    static List<Integer> others(int node) {
        return ALL.stream().filter(other -> other != node).toList();
    }

    MeasuredServer server() {
        return server;
    }

    void slowSyncs(int node, int millis) {
        delaySyncs(node, Duration.ofMillis(millis));
    }

    void stopDisks() {
        ALL.forEach(node -> delaySyncs(node, SlowSyncInjector.UNTIL_RESTORED));
    }

    private void delaySyncs(int node, Duration delay) {
        slowDisks.add(node);
        cluster.injectors().slowSyncs().delay(node, delay);
    }

    /** Gives both links of a member this round trip. */
    void delayLinks(int node, int roundTripMillis) {
        limitLinks(node, roundTripMillis, 0);
        Shape far = Shape.far(Duration.ofMillis(roundTripMillis));
        require(cluster.injectors().slowLinks().verify(node, others(node).get(0), far));
    }

    void limitLinks(int node, int roundTripMillis, long bitsPerSecond) {
        Shape shape = new Shape(Duration.ofMillis(roundTripMillis), bitsPerSecond);
        others(node).forEach(other -> cluster.injectors().slowLinks().shape(node, other, shape));
    }

    /** Returns the bytes that the other members have sent to this one, including the headers of TCP and IP. */
    long bytesSentTo(int node) {
        return others(node).stream()
                .mapToLong(other -> cluster.injectors().traffic().bytesSent(other, node))
                .sum();
    }

    /** Returns a name for each open connection between two members. */
    Set<String> peerConnections() {
        return ALL.stream()
                .flatMap(from -> others(from).stream()
                        .flatMap(to -> cluster.injectors().traffic().connections(from, to).stream()))
                .map(each -> "n" + each.from() + ":" + each.port() + " to n" + each.to())
                .collect(Collectors.toSet());
    }

    void limitCpu(List<Integer> nodes, int millicores) {
        nodes.forEach(node -> cluster.injectors().cpuLimit(node).limit(millicores));
        nodes.forEach(node -> require(cluster.injectors().cpuLimit(node).verify()));
    }

    void restartUnderLimit(List<Integer> nodes, int millicores) throws IOException {
        kill(nodes);
        for (int node : nodes) {
            cluster.injectors().cpuLimit(node).limit(millicores);
            cluster.setServer(node, server.underCpuLimit(millicores));
        }
        restart(nodes);
    }

    /** Ends all CPU limits, and waits until every member acknowledges a write. */
    void endCpuLimits() {
        requireNoCrash();
        ALL.forEach(node -> require(cluster.injectors().cpuLimit(node).restore()));
        awaitWrites();
    }

    void isolate(int node) {
        require(cluster.isolate(node));
    }

    void resetConnections() throws IOException {
        require(cluster.resetConnections(ALL));
    }

    void refuseConnections(int node) throws IOException {
        refusing.add(node);
        require(cluster.refuseConnections(List.of(node)));
    }

    void endPartition() {
        require(cluster.acceptConnections(refusing));
        refusing.clear();
        require(cluster.healNetwork());
    }

    void kill(List<Integer> nodes) {
        require(cluster.kill(nodes));
    }

    void restart(List<Integer> nodes) throws IOException {
        require(cluster.start(nodes));
    }

    /** Ends all faults of disks and links, and waits until every member acknowledges a write. */
    void heal() {
        List<ProblemList> outcomes = slowDisks.stream()
                .map(node -> cluster.injectors().slowSyncs().restore(node))
                .toList();
        slowDisks.clear();
        // One delayed member is enough, because it can keep the others from syncing while it waits.
        if (!outcomes.isEmpty() && outcomes.stream().noneMatch(ProblemList::isEmpty)) {
            throw new LoadFailedException(
                    outcomes.stream().map(ProblemList::describe).collect(Collectors.joining(", ")));
        }
        require(cluster.injectors().slowLinks().restore());
        endPartition();
        awaitWrites();
    }

    void awaitWrites() {
        require(cluster.health().awaitWrites(START_TIMEOUT));
    }

    void awaitMajority() {
        if (!cluster.health().awaitAnyWrite(START_TIMEOUT)) {
            throw new LoadFailedException("no write was acknowledged, although a majority was started");
        }
    }

    int leader() {
        return await(cluster.health()::leader, "no member leads");
    }

    int follower() {
        return others(leader()).get(0);
    }

    long term() {
        return await(() -> cluster.health().leader().flatMap(cluster::status), "no member leads")
                .term();
    }

    /**
     * Returns the time until another member leads, or infinity after the timeout. A leader counts from the moment when
     * it says so, but only if it then commits a put in the same term.
     */
    double secondsUntilSuccessor(int leader, long beginNanos, int timeoutSeconds) {
        while (System.nanoTime() - beginNanos < TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
            for (int node : others(leader)) {
                Optional<NodeStatus> leading = cluster.status(node).filter(NodeStatus::leads);
                double seconds = (System.nanoTime() - beginNanos) / 1e9;
                if (leading.isPresent() && commitsIn(node, leading.get().term())) {
                    return seconds;
                }
            }
            Wait.millis(POLL_MILLIS);
        }
        return Double.POSITIVE_INFINITY;
    }

    private boolean commitsIn(int node, long term) {
        PutRequest put = PutRequest.newBuilder().setKey(PROBE_KEY).build();
        return call(node, kv -> kv.put(put).getHeader().getRaftTerm() == term).orElse(false);
    }

    /** Returns the revision that a member has applied, or empty if it does not answer. */
    Optional<Long> revision(int node) {
        return cluster.status(node).map(NodeStatus::revision);
    }

    long awaitRevision(int node) {
        return await(() -> revision(node), "n" + node + " reports no status");
    }

    /** Starts a compaction of all history. If a busy cluster refuses it, the next one covers the same revisions. */
    void compact() {
        int leader = leader();
        CompactionRequest all = CompactionRequest.newBuilder()
                .setRevision(awaitRevision(leader))
                .build();
        call(leader, kv -> kv.compact(all));
    }

    private <T> Optional<T> call(int node, Function<KVGrpc.KVBlockingStub, T> call) {
        try {
            return Optional.of(
                    call.apply(KVGrpc.newBlockingStub(members.channel(node - 1)).withDeadlineAfter(CALL_TIMEOUT)));
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    /** A member may count a snapshot only after it serves the data, so this waits for a moment. */
    void requireInstalledSnapshot(int node) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + CALL_TIMEOUT.toNanos();
        while (cluster.health().metric(node, server.snapshots().installed()).orElse(0) == 0) {
            if (System.nanoTime() - endNanos > 0) {
                throw new LoadFailedException("n" + node + " caught up without a snapshot: raise --backlog");
            }
            TimeUnit.SECONDS.sleep(1);
        }
    }

    void requireNoCrash() {
        List<String> events = cluster.unexpectedEvents();
        require(ProblemList.unless(events.isEmpty(), String.join(", ", events)));
    }

    List<String> endpoints(List<Integer> nodes) {
        return nodes.stream().map(cluster::clientTarget).toList();
    }

    /** Returns one connection to each member, in their order. */
    List<Channel> channels() {
        return members.channels();
    }

    GrpcConnections connect(List<Integer> nodes, int clients) {
        return new GrpcConnections(LoadSpec.Target.of(endpoints(nodes), clients));
    }

    LoadResult run(List<Integer> nodes, LoadSpec load) throws IOException, InterruptedException {
        return runDuring(nodes, load, () -> TimeUnit.SECONDS.sleep(load.seconds()));
    }

    LoadResult runDuring(List<Integer> nodes, LoadSpec load, LoadGenerator.Work work)
            throws IOException, InterruptedException {
        try (GrpcConnections connections = connect(nodes, load.clients())) {
            return new LoadGenerator(connections).runDuring(load, work);
        }
    }

    private static <T> T await(Supplier<Optional<T>> attempt, String otherwise) {
        return Wait.poll(CALL_TIMEOUT, POLL_MILLIS, attempt, Optional::isPresent)
                .orElseThrow(() -> new LoadFailedException(otherwise + " after " + CALL_TIMEOUT.toSeconds() + " s"));
    }

    private static void require(ProblemList problems) {
        if (!problems.isEmpty()) {
            throw new LoadFailedException(problems.describe());
        }
    }

    @Override
    public void close() {
        members.close();
        cluster.close();
    }
}
