package io.lockstep.harness.cluster;

import io.lockstep.harness.process.Pause;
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

/** What the members say about themselves, and whether they serve. Any thread. */
public final class Health implements AutoCloseable {
    private static final long POLL_MILLIS = 50;

    /** For a machine that may be busy with other clusters. */
    private static final Duration METRICS_PATIENCE = Duration.ofSeconds(30);

    private final List<ServerKind.Address> addresses;
    private final List<NodeProbe> probes;
    private final IntPredicate isAlive;

    /** @param isAlive whether a node's process runs */
    Health(List<ServerKind.Address> addresses, IntPredicate isAlive) {
        this.addresses = List.copyOf(addresses);
        this.probes = addresses.stream()
                .map(address -> new NodeProbe(address.host(), address.clientPort()))
                .toList();
        this.isAlive = isAlive;
    }

    private IntStream nodes() {
        return IntStream.rangeClosed(1, probes.size());
    }

    /** Empty if the node does not answer within a second. */
    public Optional<NodeStatus> status(int node) {
        return probes.get(node - 1).status();
    }

    /** The node that says that it leads; of several, the one in the highest term. */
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
                .timeout(METRICS_PATIENCE)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum);
    }

    /** Waits until every node answers and knows a leader, or has ended. Returns which nodes do not, or an empty text. */
    public String awaitReady(Duration patience) {
        return await(patience, this::isReady, node -> false, "without a leader or without an answer");
    }

    /** Waits until every node acknowledges a write. Gives up early if a member is found to differ from the others. */
    public String awaitWrites(Duration patience) {
        return await(patience, this::acknowledgesWrite, this::isCorrupt, "without a write");
    }

    /** Waits until every node answers a linearizable read, which a standby does once it has all that its source has. */
    public String awaitReads(Duration patience) {
        return await(patience, node -> probes.get(node - 1).answersRead(), this::isCorrupt, "without a read");
    }

    /** Waits until some node acknowledges a write. Returns false if none does. */
    public boolean awaitAnyWrite(Duration patience) {
        return !awaitWriters(1, patience).isEmpty();
    }

    /** Waits until each node of some majority has acknowledged a write. Returns why not, or an empty text. */
    public String awaitWritesOfMajority(Duration patience) {
        int majority = probes.size() / 2 + 1;
        Set<Integer> writers = awaitWriters(majority, patience);
        return writers.size() >= majority
                ? ""
                : "only nodes " + writers + " acknowledged a write within " + patience.toSeconds() + " s";
    }

    /** Returns the nodes that acknowledged a write. Gives up early if none can: without a majority, or with a corrupt member. */
    private Set<Integer> awaitWriters(int wanted, Duration patience) {
        long deadline = System.nanoTime() + patience.toNanos();
        Set<Integer> writers = new HashSet<>();
        while (true) {
            for (int node = 1; node <= probes.size() && writers.size() < wanted; node++) {
                if (!writers.contains(node) && acknowledgesWrite(node)) {
                    writers.add(node);
                }
            }
            if (writers.size() >= wanted
                    || System.nanoTime() - deadline > 0
                    || nodes().filter(isAlive).count() <= probes.size() / 2
                    || nodes().anyMatch(this::isCorrupt)) {
                return writers;
            }
            Pause.millis(POLL_MILLIS);
        }
    }

    private boolean isReady(int node) {
        return status(node).filter(NodeStatus::knowsLeader).isPresent();
    }

    private boolean acknowledgesWrite(int node) {
        return isReady(node) && probes.get(node - 1).acknowledgesWrite();
    }

    private boolean isCorrupt(int node) {
        return status(node).filter(NodeStatus::corrupt).isPresent();
    }

    private String await(Duration patience, IntPredicate ready, IntPredicate corrupt, String without) {
        long deadline = System.nanoTime() + patience.toNanos();
        Set<Integer> missing = new HashSet<>(nodes().boxed().toList());
        while (true) {
            missing.removeIf(ready::test);
            if (missing.isEmpty()) {
                return "";
            }
            List<Integer> ended =
                    missing.stream().filter(node -> !isAlive.test(node)).toList();
            if (!ended.isEmpty()) {
                return "ended by themselves: nodes " + ended;
            }
            if (missing.stream().anyMatch(corrupt::test)) {
                return without + ", as members were found to differ: nodes " + missing;
            }
            if (System.nanoTime() - deadline > 0) {
                return without + " after " + patience.toSeconds() + " s: nodes " + missing;
            }
            Pause.millis(POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        probes.forEach(NodeProbe::close);
    }
}
