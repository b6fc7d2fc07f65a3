package io.lockstep.node.embedded;

import io.grpc.Channel;
import io.lockstep.node.KvNode;
import io.lockstep.node.NodeFaults;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.proto.fault.LinkFaultFiles;
import io.lockstep.proto.fault.LinkFaults;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A real cluster of one, three or five nodes in this JVM. It listens on 127.0.0.1, keeps its data on disk, and injects
 * faults on demand. Nodes are numbered from 0; any other number causes an {@link IllegalArgumentException}.
 * {@link #indexOf} finds a node by the name that {@code kv} gives it.
 *
 * <pre>{@code
 * try (EmbeddedCluster cluster = EmbeddedCluster.start(3)) {
 *     Client client = Client.builder().endpoints(cluster.endpoints().toArray(String[]::new)).build();
 *     int leader = cluster.awaitLeader();
 *     cluster.cut(leader);
 *     ...
 *     cluster.heal();
 * }
 * }</pre>
 *
 * <p>Thread safe: concurrent faults are applied one at a time. A method blocks until its fault is in effect. Only
 * {@code cut}, {@link #heal} and {@link #recover} also wait for the cluster to react. After the others, use
 * {@link #awaitReady} or {@link #awaitLeader}.
 *
 * <p>An interrupt ends a wait, and its flag stays set. {@code cut} and {@code heal} then return, and the other methods
 * throw a {@link ClusterStartException}.
 *
 * <p>If Logback is in use, the nodes of this JVM log only real problems once a cluster has started. To see more, set a
 * level for {@code io.lockstep} or {@code com.alipay.sofa.jraft}.
 */
public final class EmbeddedCluster implements AutoCloseable {
    /** A new cluster makes some 30 syncs in a row after its ports are open, and a slow disk needs a second for each. */
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(30);

    private final Path directory;
    private final boolean temporary;
    private final StoredClusterPorts storedPorts;
    private final List<RestartableNode> members;
    private final ReadinessWaiter readiness;
    private final LinkChangeWaiter linkChanges;
    private final Duration startupTime;

    /** Guarded by this. */
    private LinkFaults faults;

    /** The client links by name. Guarded by this, as is {@code closed}. */
    private final Map<String, ClientLink> links = new HashMap<>();

    private boolean closed;

    EmbeddedCluster(
            Path directory,
            boolean temporary,
            StoredClusterPorts storedPorts,
            List<RestartableNode> members,
            long begunNanos) {
        this.storedPorts = storedPorts;
        this.directory = directory;
        this.temporary = temporary;
        this.members = List.copyOf(members);
        this.readiness = new ReadinessWaiter(this.members, this::faults);
        this.linkChanges = new LinkChangeWaiter(this.members, this::faults);
        this.faults = LinkFaults.none(members.size());
        try {
            awaitReady(READY_TIMEOUT);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        this.startupTime = Duration.ofNanos(System.nanoTime() - begunNanos);
    }

    /**
     * Starts a cluster with its data in a temporary directory, and blocks until every node answers.
     *
     * @param nodes 1, 3 or 5
     * @throws ClusterStartException if the cluster is not ready within 2 minutes
     */
    public static EmbeddedCluster start(int nodes) {
        return builder(nodes).start();
    }

    /** Returns a builder for a cluster of 1, 3 or 5 nodes with other settings than the defaults. */
    public static EmbeddedClusterBuilder builder(int nodes) {
        return new EmbeddedClusterBuilder(nodes);
    }

    /** Returns the number of nodes, including stopped nodes. */
    public int size() {
        return members.size();
    }

    /**
     * Returns the number that the other methods take for a node's name. Names count from 1, as in {@code kv}: so
     * {@code "node3"}, {@code "n3"} and {@code "3"} give 2. {@code "leader"} is the same as {@link #awaitLeader()}.
     *
     * @throws IllegalArgumentException if no node has this name
     */
    public int indexOf(String name) {
        return name.equals("leader")
                ? awaitLeader()
                : LinkFaultFiles.indexOf(name, size())
                        .orElseThrow(() -> new IllegalArgumentException(
                                "there is no node \"" + name + "\": the names are node1 to node" + size()));
    }

    /** Returns the client URLs of all nodes, including stopped nodes, like {@code http://127.0.0.1:23456}. */
    public List<String> endpoints() {
        return members.stream().map(RestartableNode::clientUrl).toList();
    }

    /** Returns the client URL of this node. It stays the same across restarts. */
    public String endpoint(int node) {
        return member(node).clientUrl();
    }

    /**
     * Returns the link with this name, and opens it if it is new. A client that uses the link's endpoints can be cut
     * off on its own. In a Spring Boot test, the application uses the link {@code "application"}.
     *
     * @throws IllegalStateException if the cluster is closed
     */
    public synchronized ClientLink link(String name) {
        if (closed) {
            throw new IllegalStateException("the cluster is closed, so it has no link \"" + name + "\"");
        }
        LogFilterInstaller.install();
        return links.computeIfAbsent(name, _ -> new ClientLink(members));
    }

    /**
     * Returns an in-process gRPC channel to the node. The channel stays valid across restarts. While the node is
     * stopped, calls fail with {@code UNAVAILABLE}.
     */
    public Channel channel(int node) {
        return member(node).channel();
    }

    /** Returns the running node with this number, or its last instance if it is stopped. */
    public KvNode node(int node) {
        return member(node).node();
    }

    /** Returns the time from the call of {@code start} until every node answered. */
    public Duration startupTime() {
        return startupTime;
    }

    /** Returns the directory that holds the data of all nodes. */
    public Path directory() {
        return directory;
    }

    /**
     * Blocks until the cluster serves requests: the nodes agree on a leader, a no-op write is acknowledged, and each
     * node answers a linearizable read. Nodes that are stopped, paused or cut off from the majority are ignored.
     *
     * @throws ClusterStartException after the timeout, or at once if no node reaches a majority or the cluster is closed
     */
    public void awaitReady(Duration timeout) {
        List<Integer> nodes = awaitable();
        readiness.await(
                () -> {
                    requireOpen();
                    return nodes;
                },
                timeout);
    }

    /**
     * Returns the number of the leader, without waiting. It is empty if there is no leader yet. A former leader that is
     * cut off from the majority does not count.
     */
    public OptionalInt leader() {
        return readiness.leader(inMajority());
    }

    /**
     * Blocks until a node that reaches a majority is the leader, and returns its number.
     *
     * @throws ClusterStartException if there is no leader within 30 s, or at once if the cluster is closed
     */
    public int awaitLeader() {
        return awaitLeader(LEADER_TIMEOUT);
    }

    int awaitLeader(Duration timeout) {
        return readiness.awaitLeader(this::awaitable, timeout);
    }

    /**
     * Simulates a crash of the node: it does not hand over leadership, answer open calls or flush its state. Unlike
     * after {@code kill -9}, its connections are shut down explicitly, and no file is left half written.
     */
    public synchronized void kill(int node) {
        member(node).crash();
    }

    /** Stops the node gracefully: it hands over leadership, answers open calls and flushes its state. */
    public synchronized void stop(int node) {
        member(node).close();
    }

    /** Starts the node again, with the same data and ports. If it is running, it is stopped gracefully first. */
    public synchronized void restart(int node) {
        ClusterStartException.throwIfInterrupted("starting " + member(node).name());
        reopen();
        member(node).close();
        member(node).start();
    }

    /**
     * Freezes the node until {@link #resume}: it sends, answers and applies nothing. Messages that are sent to it wait.
     */
    public synchronized void pause(int node) {
        member(node).pause();
    }

    /** Lets a paused node continue. */
    public synchronized void resume(int node) {
        member(node).resume();
    }

    /**
     * Cuts these nodes off from the others, as {@code kv cut} does. They still reach each other, and clients still
     * reach every node. Cuts add up, and last until {@link #heal}, also across a node's restart.
     *
     * <p>The nodes first catch up, for up to 5 s. The call returns when the majority, if any, has a leader and the others
     * know that they have none, or after 30 s. It does not wait for stopped or paused nodes.
     *
     * @throws IllegalArgumentException if no node is named, or all are
     */
    public void cut(int... nodes) {
        add(before -> before.cut(named(nodes)));
    }

    /**
     * Like {@link #cut(int...)}, but makes the links slow: each message is late by the delay, so a round trip takes
     * twice as long as that. A link that is cut stays cut, and one that is slow gets the new delay.
     *
     * @param delay from 1 ms to 10 s. From a quarter of the {@linkplain EmbeddedClusterBuilder#timing election timeout}
     *     on, the nodes begin to give up on each other's responses.
     */
    public void cut(Duration delay, int... nodes) {
        add(before -> before.slow(named(nodes), delay));
    }

    private void add(UnaryOperator<LinkFaults> fault) {
        linkChanges.catchUp();
        synchronized (this) {
            apply(fault.apply(faults));
        }
        linkChanges.awaitChange();
    }

    private Set<Integer> named(int... nodes) {
        return IntStream.of(nodes).mapToObj(node -> member(node).number()).collect(Collectors.toSet());
    }

    /**
     * Partitions the network: each node reaches only the nodes of its own set, and a node that is in no set reaches no
     * other node. Messages between the sets are dropped. Clients still reach every node. This replaces all earlier
     * partitions, cuts and delays, and returns at once.
     */
    @SafeVarargs
    public final synchronized void partition(Set<Integer>... sets) {
        List<Set<Integer>> sides = new ArrayList<>();
        for (Set<Integer> set : sets) {
            set.forEach(this::member);
            sides.add(set);
        }
        apply(LinkFaults.partition(size(), sides));
    }

    /**
     * Cuts this node off from all others, which reach each other. This replaces all earlier partitions, cuts and
     * delays, so a node that was isolated before is connected again. To add to them, use {@link #cut(int...)}.
     */
    public synchronized void isolate(int node) {
        Set<Integer> others = everybody();
        others.remove(node);
        partition(Set.of(node), others);
    }

    /**
     * Ends all partitions, cuts and delays between the nodes, and heals every {@linkplain #link client link}. As
     * {@code kv heal} does, it returns when the nodes have caught up, or after 30 s. It does not wait for stopped or
     * paused nodes, nor if the others are no majority or no link between nodes had a fault.
     */
    public void heal() {
        boolean hadFaults = !faults().isEmpty();
        reconnect();
        if (hadFaults) {
            linkChanges.awaitChange();
        }
    }

    private synchronized void reconnect() {
        apply(LinkFaults.none(size()));
        links.values().forEach(ClientLink::heal);
    }

    /**
     * Undoes all faults: heals the network, resumes paused nodes and restarts stopped nodes. Then blocks until every
     * node answers. A node whose member was removed from the cluster stays stopped. An interrupt from before the call
     * does not end it, so it can clean up after a test that has timed out.
     *
     * @throws ClusterStartException if the cluster is not ready within 2 minutes
     */
    public void recover() {
        // A test that timed out has left its thread interrupted, and such a thread can't open a node's files.
        boolean wasInterrupted = Thread.interrupted();
        try {
            undoFaults();
            Set<RestartableNode> restarted = new HashSet<>();
            readiness.await(
                    () -> {
                        recoverEnded(restarted);
                        return awaitable();
                    },
                    READY_TIMEOUT);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private synchronized void undoFaults() {
        reopen();
        reconnect();
        members.forEach(RestartableNode::recover);
    }

    /** A removed member ends only when it hears of its removal, which may be during the wait for it. */
    private synchronized void recoverEnded(Set<RestartableNode> restarted) {
        for (RestartableNode member : members) {
            if (member.hasEndedByItself()) {
                if (!restarted.add(member)) {
                    throw new ClusterStartException(member.name() + " stops by itself after each start: see the log");
                }
                member.recover();
            }
        }
    }

    /** The JUnit extensions rely on this after a test has closed a cluster that it shares with others. */
    private void reopen() {
        if (closed) {
            closed = false;
            storedPorts.ports().forEach(TestPortAllocator::claim);
        }
    }

    private synchronized void requireOpen() {
        if (closed) {
            throw new ClusterStartException("the cluster is closed: start a new one");
        }
    }

    private synchronized List<Integer> awaitable() {
        requireOpen();
        return inMajority();
    }

    private Set<Integer> everybody() {
        return IntStream.range(0, size()).boxed().collect(Collectors.toCollection(HashSet::new));
    }

    /** A stopped node gets its faults too, and passes them on when it restarts. */
    private void apply(LinkFaults next) {
        faults = next;
        for (RestartableNode member : members) {
            int node = member.number();
            NodeFaults own = node(node).faults();
            own.cutOff(next.cutFrom(node).stream().map(this::memberId).collect(Collectors.toSet()));
            own.delay(next.slowTo(node).stream()
                    .collect(Collectors.toMap(this::memberId, other -> next.delay(node, other))));
        }
    }

    private long memberId(int node) {
        return node(node).memberId();
    }

    private synchronized LinkFaults faults() {
        return faults;
    }

    /** A removed member counts as present, so that the others are not taken for a minority. */
    private synchronized List<Integer> inMajority() {
        return faults.majority(node -> member(node).isUp() || member(node).isRemoved()).stream()
                .filter(node -> !member(node).isRemoved())
                .toList();
    }

    private RestartableNode member(int node) {
        // Reinstall the log filters here, because every fault passes through this method. The test may have reset its
        // logging since the cluster started.
        LogFilterInstaller.install();
        if (node < 0 || node >= members.size()) {
            throw new IllegalArgumentException(
                    "there is no node " + node + ": the nodes are numbered from 0 to " + (members.size() - 1));
        }
        return members.get(node);
    }

    /**
     * Stops every node, and deletes the cluster's directory if it is a temporary one. A later {@link #restart} or
     * {@link #recover} opens the cluster again, and it must then be closed again.
     */
    @Override
    public synchronized void close() {
        closed = true;
        LogFilterInstaller.install();
        links.values().forEach(ClientLink::close);
        links.clear();
        RestartableNode.all(members, temporary ? RestartableNode::crash : RestartableNode::leave);
        storedPorts.ports().forEach(TestPortAllocator::release);
        if (temporary) {
            delete(directory);
        }
    }

    static void delete(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try (var files = Files.walk(directory)) {
            for (Path file :
                    files.sorted((a, b) -> b.getNameCount() - a.getNameCount()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the directory " + directory + " can't be deleted: " + e, e);
        }
    }
}
