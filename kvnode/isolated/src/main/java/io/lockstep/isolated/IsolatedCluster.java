package io.lockstep.isolated;

import static io.lockstep.isolated.Arguments.notNull;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A real cluster of one, three or five nodes in this JVM, whose libraries the application does not see. It listens on
 * 127.0.0.1, keeps its data on disk, and injects faults on demand. Nodes are numbered from 0.
 *
 * <pre>{@code
 * try (IsolatedCluster cluster = IsolatedCluster.start(3)) {
 *     List<String> endpoints = cluster.endpoints();
 *     cluster.kill(cluster.awaitLeader());
 *     ...
 *     cluster.recover();
 * }
 * }</pre>
 *
 * <p>A wrong argument or flag causes an {@link IllegalArgumentException}. Any other failure, such as a timeout, causes
 * an {@link IllegalStateException}. So does a fault or a wait after {@link #close}.
 *
 * <p>An interrupt ends a wait, and its flag stays set. {@code cut} and {@code heal} then return, and the other methods
 * throw an {@code IllegalStateException}.
 *
 * <p>Thread-safe: concurrent faults are applied one at a time. A method blocks until its fault is in effect. Only
 * {@code cut}, {@link #heal} and {@link #recover} also wait for the cluster to react. After the others, use
 * {@link #awaitReady} or {@link #awaitLeader}.
 */
public final class IsolatedCluster implements AutoCloseable {
    private final ServerObject cluster;
    private final @Nullable ClusterTls tls;
    private final Workspace workspace;

    /** Set by the thread that closes the cluster, and read by the threads of tests. */
    private final AtomicBoolean closed = new AtomicBoolean();

    /** @param workspace retained by the caller, and released when the cluster closes */
    IsolatedCluster(ServerObject cluster, @Nullable ClusterTls tls, Workspace workspace) {
        this.workspace = workspace;
        this.cluster = cluster;
        this.tls = tls;
    }

    /**
     * Starts a cluster with its data in a temporary directory, and blocks until every node answers.
     *
     * @param nodes 1, 3 or 5
     * @throws IllegalStateException if the cluster is not ready within 2 minutes
     */
    public static IsolatedCluster start(int nodes) {
        return builder(nodes).start();
    }

    /** Returns a builder for a cluster of 1, 3 or 5 nodes with TLS, flags or a lasting directory. */
    public static IsolatedClusterBuilder builder(int nodes) {
        return new IsolatedClusterBuilder(nodes);
    }

    /** Returns the number of nodes, including stopped nodes. */
    public int size() {
        return cluster.get("size");
    }

    /**
     * Returns the number that the other methods take for a node's name. Names count from 1, as in {@code kv}: so
     * {@code "node3"}, {@code "n3"} and {@code "3"} give 2. {@code "leader"} is the same as {@link #awaitLeader()}.
     */
    public int indexOf(String name) {
        return cluster.get("indexOf", notNull(name, "the name"));
    }

    /** Returns the client URLs of all nodes, including stopped nodes, like {@code http://127.0.0.1:23456}. */
    public List<String> endpoints() {
        return cluster.get("endpoints");
    }

    /** Returns the client URL of this node. It stays the same across restarts. */
    public String endpoint(int node) {
        return cluster.get("endpoint", node);
    }

    /**
     * Returns what a client needs to connect with TLS.
     *
     * @throws IllegalStateException if the cluster was started without {@link IsolatedClusterBuilder#tls}
     */
    public ClusterTls tls() {
        return generatedTls()
                .orElseThrow(
                        () -> new IllegalStateException(
                                "this cluster has no generated certificates: use @Lockstep(tls = true), or the builder's tls()"));
    }

    Optional<ClusterTls> generatedTls() {
        return Optional.ofNullable(tls);
    }

    /**
     * Returns the link with this name, and opens it if it is new. A client that uses the link's endpoints can be cut
     * off on its own.
     *
     * @throws IllegalStateException if the cluster is closed
     */
    public IsolatedLink link(String name) {
        return new IsolatedLink(new ServerObject(open().get("link", notNull(name, "the name"))));
    }

    /** Returns the directory that holds the data of all nodes. */
    public Path directory() {
        return cluster.get("directory");
    }

    /**
     * Blocks until the cluster serves requests: the nodes agree on a leader, and each of them answers. Nodes that are
     * stopped, paused or cut off from the majority are ignored.
     *
     * @throws IllegalStateException after the timeout, or at once if no node reaches a majority
     */
    public void awaitReady(Duration timeout) {
        open().call("awaitReady", notNull(timeout, "the timeout"));
    }

    /**
     * Returns the number of the leader, without waiting. It is empty if there is no leader yet. A former leader that is
     * cut off from the majority does not count.
     */
    public OptionalInt leader() {
        return cluster.get("leader");
    }

    /**
     * Blocks until a node that reaches a majority is the leader, and returns its number.
     *
     * @throws IllegalStateException if there is no leader within 30 s
     */
    public int awaitLeader() {
        return open().get("awaitLeader");
    }

    /**
     * Simulates a crash of the node: it does not hand over leadership, answer open calls or flush its state. Unlike
     * after {@code kill -9}, its connections are shut down explicitly, and no file is left half written.
     */
    public void kill(int node) {
        open().call("kill", node);
    }

    /** Stops the node gracefully: it hands over leadership, answers open calls and flushes its state. */
    public void stop(int node) {
        open().call("stop", node);
    }

    /** Starts the node again, with the same data and ports. If it is running, it is stopped gracefully first. */
    public void restart(int node) {
        open().call("restart", node);
    }

    /** Freezes the node until {@link #resume}: it sends, answers and applies nothing. */
    public void pause(int node) {
        open().call("pause", node);
    }

    /** Lets a paused node continue. */
    public void resume(int node) {
        open().call("resume", node);
    }

    /**
     * Cuts these nodes off from the others. They still reach each other, and clients still reach every node. Cuts add
     * up, and last until {@link #heal}, also across a node's restart. The call returns when the majority, if any, has a
     * leader and the others know that they have none, or after 30 s.
     *
     * @throws IllegalArgumentException if no node is named, or all are
     */
    public void cut(int... nodes) {
        open().call("cut", (Object) notNull(nodes, "the nodes"));
    }

    /**
     * Like {@link #cut(int...)}, but makes the links slow: each message is late by the delay.
     *
     * @param delay from 1 ms to 10 s. From a quarter of the election timeout on, the nodes begin to give up on each
     *     other's responses.
     */
    public void cut(Duration delay, int... nodes) {
        open().call("cut", notNull(delay, "the delay"), notNull(nodes, "the nodes"));
    }

    /**
     * Partitions the network: each node reaches only the nodes of its own set, and a node that is in no set reaches no
     * other node. Clients still reach every node. This replaces all earlier partitions, cuts and delays.
     */
    @SafeVarargs
    public final void partition(Set<Integer>... sets) {
        for (Set<Integer> set : notNull(sets, "the sets")) {
            notNull(set, "a set").forEach(node -> notNull(node, "a node"));
        }
        open().call("partition", (Object) sets);
    }

    /** Cuts this node off from all others. This replaces all earlier partitions, cuts and delays. */
    public void isolate(int node) {
        open().call("isolate", node);
    }

    /**
     * Ends all partitions, cuts and delays between the nodes, and heals every {@linkplain #link client link}. It returns
     * when the running nodes have caught up, or after 30 s.
     */
    public void heal() {
        open().call("heal");
    }

    /**
     * Undoes all faults: heals the network, resumes paused nodes and restarts stopped nodes. Then blocks until every
     * node answers. A node whose member was removed from the cluster stays stopped. An interrupt from before the call
     * does not end it, so it can clean up after a test that has timed out.
     *
     * @throws IllegalStateException if the cluster is not ready within 2 minutes
     */
    public void recover() {
        open().call("recover");
    }

    /** Like {@link #recover}, but also opens the cluster again if a test has closed it while others still need it. */
    void recoverForNextTest() {
        if (closed.compareAndSet(true, false)) {
            workspace.retain();
        }
        recover();
    }

    private ServerObject open() {
        if (closed.get()) {
            throw new IllegalStateException("the cluster is closed: start a new one");
        }
        return cluster;
    }

    /** Stops every node, and deletes the cluster's directory if it is a temporary one. */
    @Override
    public void close() {
        boolean wasOpen = !closed.getAndSet(true);
        try {
            cluster.call("close");
        } finally {
            if (wasOpen) {
                workspace.release();
            }
        }
    }
}
