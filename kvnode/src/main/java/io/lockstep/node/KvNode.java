package io.lockstep.node;

import io.grpc.Channel;
import io.lockstep.node.apply.StateOpenException;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.rpc.MemberCare;
import io.lockstep.node.storage.StorageException;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node of a cluster in this process.
 *
 * <p>It starts in four parts, each built on those before it: {@link NodeStorage}, {@link NodeReplication},
 * {@link NodeBackground} and {@link ClientSide}. They close in the reverse order.
 */
public final class KvNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KvNode.class);

    private final OpenParts parts = new OpenParts();
    private final NodeFaults faults;
    private final NodeStorage storage;
    private final NodeReplication replication;
    private final NodeBackground background;
    private final ClientSide clients;
    private boolean closed;

    private KvNode(NodeConfig config, FatalHandler fatal, Consumer<String> logLevel)
            throws IOException, RaftStartException {
        NodeFaults.Cut cut = new NodeFaults.Cut();
        faults = new NodeFaults(this, cut);
        NodeSetup setup = new NodeSetup(config, fatal, logLevel, cut, new PrometheusRegistry(), parts);
        try {
            storage = new NodeStorage(setup);
            replication = new NodeReplication(setup, storage);
            background = new NodeBackground(setup, storage, replication);
            clients = new ClientSide(setup, storage, replication, background);
        } catch (Throwable e) {
            close();
            throw e;
        }
        Wiring.openPeerPort(config).ifPresent(LOG::warn);
        Wiring.sharedAuthority(config).ifPresent(LOG::warn);
        LOG.info(
                "member {} ({}) of cluster {} serves clients on {}",
                config.name(),
                Long.toHexString(memberId()),
                Long.toHexString(storage.identity.clusterId()),
                clientAddresses());
    }

    /**
     * Starts a node that logs an error and closes itself if it later can't continue. It never ends the process.
     *
     * @see #start(NodeConfig, FatalHandler)
     */
    public static KvNode start(NodeConfig config) {
        ReportAndClose fatal = new ReportAndClose();
        KvNode node = start(config, fatal);
        fatal.started(node);
        return node;
    }

    /**
     * Starts a node and returns once its ports are open. It may not know a leader yet.
     *
     * @param fatal notified once if the node later can't continue; may run on any thread, and must not block
     * @throws ConfigException if a setting is wrong
     * @throws NodeStartException if the node can't start; the message tells why, and what to do
     */
    public static KvNode start(NodeConfig config, FatalHandler fatal) {
        return start(config, fatal, level -> {
            throw new UnsupportedOperationException(
                    "this node runs inside an application: change the level of the application's log");
        });
    }

    /** @param logLevel changes the level of the process's log; see {@link MemberCare#setLogLevel} */
    static KvNode start(NodeConfig config, FatalHandler fatal, Consumer<String> logLevel) {
        try {
            return new KvNode(config, fatal, logLevel);
        } catch (IOException | RaftStartException | StateOpenException | StorageException e) {
            throw new NodeStartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The addresses that serve clients, with the actual port where port 0 was set. */
    public List<InetSocketAddress> clientAddresses() {
        return clients.port.addresses();
    }

    /**
     * A channel to the client port's services for callers in this process. It bypasses TCP, but has the same checks,
     * deadlines, metadata and trailers. The node closes the channel when it closes.
     */
    public Channel channel() {
        return clients.port.channel();
    }

    /** Lets tests pause, partition or crash this node. */
    public NodeFaults faults() {
        return faults;
    }

    public long memberId() {
        return storage.identity.memberId();
    }

    /** Whether this node leads its cluster now. */
    public boolean isLeader() {
        return replication.leads();
    }

    /** The member that leads, as far as this node knows; 0 if it knows none. */
    public long leaderId() {
        return replication.group.leadership().leaderId();
    }

    /** The newest term that this node knows. */
    public long term() {
        return replication.group.term();
    }

    /** Completes once this member has all that its cluster has committed so far; fails if no majority confirms that. */
    CompletableFuture<?> awaitCluster(long deadlineNanos) {
        return replication.gate.awaitCluster(deadlineNanos);
    }

    /** For {@link NodeFaults#pause}: all threads that receive, send, answer or apply wait for the latch. */
    synchronized void hold(CountDownLatch until) {
        if (!closed) {
            replication.groupState.hold(until);
            replication.group.hold(until);
            replication.clientLoops.hold(until);
            storage.answers.hold(until);
            background.clock.hold(until);
        }
    }

    /** Stops the node as if it had crashed: see {@link NodeFaults#crash}. */
    void crash() {
        faults.end();
        synchronized (this) {
            if (!closed) {
                clients.port.abandon();
                replication.group.abandon();
                parts.closeAfter(storage.state);
                try {
                    storage.state.abandon();
                } finally {
                    closeParts();
                }
            }
        }
    }

    /** Closes without handing over leadership, for when all members close at once. */
    public void leave() {
        faults.end();
        synchronized (this) {
            if (!closed) {
                replication.group.abandon();
                closeParts();
            }
        }
    }

    /** Stops the node: hands over leadership, ends open calls and flushes the data. Blocks; may be called twice. */
    @Override
    public final void close() {
        faults.end(); // outside the node's lock, because a pause locks the faults first and then the node
        closeParts();
    }

    private synchronized void closeParts() {
        closed = true;
        parts.closeAll();
    }
}
