package io.lockstep.harness.cluster;

import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.ServerKind;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Asks the members for their status, and waits until they serve requests. Thread safe. */
public final class ClusterHealthPoller implements AutoCloseable {
    private static final long POLL_MILLIS = 50;

    /** This timeout is long because the machine may be busy with other clusters. */
    private static final Duration METRICS_TIMEOUT = Duration.ofSeconds(30);

    private final List<ServerKind.Address> addresses;
    private final List<NodeProbe> probes;
    private final IntPredicate isAlive;

    /** @param isAlive whether a node's process runs */
    ClusterHealthPoller(List<ServerKind.Address> addresses, IntPredicate isAlive) {
        this.addresses = List.copyOf(addresses);
        this.probes = addresses.stream()
                .map(address -> new NodeProbe(address.host(), address.clientPort()))
                .toList();
        this.isAlive = isAlive;
    }

    private IntStream nodes() {
        return IntStream.rangeClosed(1, probes.size());
    }

    /** Returns a node's status, or empty if the node does not answer within a second. */
    public Optional<NodeStatus> status(int node) {
        return probes.get(node - 1).status();
    }

    /** Returns the node that claims to lead. If several do, returns the one with the highest term. */
    public Optional<Integer> leader() {
        Optional<Integer> leader = Optional.empty();
        long highestTerm = -1;
        for (int node = 1; node <= probes.size(); node++) {
            Optional<NodeStatus> status = status(node).filter(NodeStatus::leads);
            if (status.isPresent() && status.get().term() > highestTerm) {
                highestTerm = status.get().term();
                leader = Optional.of(node);
            }
        }
        return leader;
    }

    /** The sum of a metric of one node over its labels, or empty if the node has no metric of this name. */
    public OptionalDouble metric(int node, String name) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(addresses.get(node - 1).clientUrl() + "/metrics"))
                .timeout(METRICS_TIMEOUT)
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .lines()
                    .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .reduce(Double::sum);
        }
    }

    /** Adds entries that change no key to the log, through this node, until one fails. Returns how many it added. */
    public int padLog(int node, int entries, int valueBytes) {
        int added = 0;
        while (added < entries && probes.get(node - 1).acknowledgesWrite(valueBytes, NodeProbe.TIMEOUT)) {
            added++;
        }
        return added;
    }

    /** Sends one write without effect through a node. Returns whether the node acknowledged it within a second. */
    public boolean acknowledgesWrite(int node) {
        return probes.get(node - 1).acknowledgesWrite();
    }

    /** Waits until every node knows a leader. The problem names the nodes that don't. */
    public ProblemList awaitReady(Duration timeout) {
        return await(timeout, this::isReady, node -> false, "no leader or no answer");
    }

    /**
     * Like {@link #awaitReady}, but ignores a server that does not list the node's peer address. Another server that
     * holds the client port responds long before the member has failed to bind it.
     */
    ProblemList awaitStart(Duration timeout) {
        IntPredicate isOurs =
                node -> probes.get(node - 1).listsPeer(addresses.get(node - 1).peersReachItAt());
        return await(timeout, isOurs.and(this::isReady), node -> false, "no leader or no answer");
    }

    /** Waits until every node acknowledges a write. Gives up early if a member reports the alarm CORRUPT. */
    public ProblemList awaitWrites(Duration timeout) {
        return await(
                timeout, node -> acknowledgesWrite(node, NodeProbe.TIMEOUT), this::isCorrupt, "no write acknowledged");
    }

    /** Waits until every node answers a linearizable read. A standby does so once it has caught up with its source. */
    public ProblemList awaitReads(Duration timeout) {
        return await(timeout, node -> probes.get(node - 1).answersRead(), this::isCorrupt, "no read answered");
    }

    /** Waits until some node acknowledges a write. Returns false if none does. */
    public boolean awaitAnyWrite(Duration timeout) {
        return !awaitWriters(1, timeout, NodeProbe.TIMEOUT).isEmpty();
    }

    /** Waits until each node of some majority has acknowledged a write. Reports a problem if too few do. */
    public ProblemList awaitWritesOfMajority(Duration timeout, Duration writeTimeout) {
        int majority = probes.size() / 2 + 1;
        Set<Integer> writers = awaitWriters(majority, timeout, writeTimeout);
        return ProblemList.unless(
                writers.size() >= majority,
                "only nodes " + writers + " acknowledged a write within " + timeout.toSeconds() + " s");
    }

    /** Returns the nodes that acknowledged a write. Gives up early if no majority runs, or a member is corrupt. */
    private Set<Integer> awaitWriters(int wanted, Duration timeout, Duration writeTimeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Set<Integer> writers = new HashSet<>();
        while (true) {
            for (int node = 1; node <= probes.size() && writers.size() < wanted; node++) {
                if (!writers.contains(node) && acknowledgesWrite(node, writeTimeout)) {
                    writers.add(node);
                }
            }
            if (writers.size() >= wanted
                    || System.nanoTime() - deadline > 0
                    || nodes().filter(isAlive).count() <= probes.size() / 2
                    || isLockedOut()
                    || nodes().anyMatch(this::isCorrupt)) {
                return writers;
            }
            Wait.millis(POLL_MILLIS);
        }
    }

    /** Returns whether a client has turned on authentication. Waiting is then useless, since the probes have no user. */
    public boolean isLockedOut() {
        return probes.stream().anyMatch(NodeProbe::askedForLogin);
    }

    private boolean isReady(int node) {
        return status(node).filter(NodeStatus::knowsLeader).isPresent();
    }

    private boolean acknowledgesWrite(int node, Duration timeout) {
        return isReady(node) && probes.get(node - 1).acknowledgesWrite(0, timeout);
    }

    private boolean isCorrupt(int node) {
        return status(node).filter(NodeStatus::corrupt).isPresent();
    }

    private ProblemList await(Duration timeout, IntPredicate ready, IntPredicate corrupt, String without) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Set<Integer> missing = new HashSet<>(nodes().boxed().toList());
        while (true) {
            missing.removeIf(ready::test);
            if (missing.isEmpty()) {
                return ProblemList.NONE;
            }
            List<Integer> ended =
                    missing.stream().filter(node -> !isAlive.test(node)).toList();
            if (!ended.isEmpty()) {
                return ProblemList.of("exited unexpectedly: nodes " + ended);
            }
            if (isLockedOut()) {
                return ProblemList.of(without + ", as authentication is on");
            }
            if (missing.stream().anyMatch(corrupt::test)) {
                return ProblemList.of(without + ", as members were found to differ: nodes " + missing);
            }
            if (System.nanoTime() - deadline > 0) {
                return ProblemList.of(without + " after " + timeout.toSeconds() + " s: nodes " + missing);
            }
            Wait.millis(POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        probes.forEach(NodeProbe::close);
    }
}
