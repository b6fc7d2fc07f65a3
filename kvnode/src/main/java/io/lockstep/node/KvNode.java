package io.lockstep.node;

import io.grpc.Channel;
import io.lockstep.node.apply.StateOpenException;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.loops.DaemonThreads;
import io.lockstep.node.raft.DiskLost;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.rpc.MemberCare;
import io.lockstep.node.storage.StorageException;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.log.MemberRecord;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
    private final NodeFaults.Cut cut = new NodeFaults.Cut();
    private final NodeConfig config;
    private final FatalHandler fatal;
    private final Consumer<String> logLevel;
    /** Written under the lock by the starting thread, and by {@link #rejoin}; read by callers' threads. */
    private volatile Running running;
    /** The thread of {@link #rejoin}, which holds the lock while it waits. The closing thread interrupts it. */
    private final Thread rejoining = DaemonThreads.newThread(this::rejoin, "lockstep-rejoin");
    /** Released by a thread of the Raft group when it finds that this node has lost its disk. */
    private final Semaphore lost = new Semaphore(0);

    private boolean closed;

    private record Running(
            NodeStorage storage, NodeReplication replication, NodeBackground background, ClientSide clients) {}

    private KvNode(NodeConfig config, FatalHandler fatal, Consumer<String> logLevel)
            throws IOException, RaftStartException {
        this.config = config;
        this.fatal = fatal;
        this.logLevel = logLevel;
        faults = new NodeFaults(this, cut);
        try {
            running = open();
        } catch (Throwable e) {
            close();
            throw e;
        }
        if (config.recovery().replaceLostMembers()) {
            rejoining.start();
        }
    }

    private Running open() throws IOException, RaftStartException {
        NodeSetup setup = new NodeSetup(config, this::onFatal, logLevel, cut, new PrometheusRegistry(), parts);
        NodeStorage storage = new NodeStorage(setup);
        NodeReplication replication = new NodeReplication(setup, storage);
        NodeBackground background = new NodeBackground(setup, storage, replication);
        ClientSide clients = new ClientSide(setup, storage, replication, background);
        PortWarnings.of(config).forEach(LOG::warn);
        LOG.info(
                "member {} ({}) of cluster {} serves clients on {}",
                config.name(),
                Long.toHexString(storage.identity.memberId()),
                Long.toHexString(storage.identity.clusterId()),
                Stream.concat(
                                clients.port.addresses().stream(),
                                config.listenClientUrls().stream().filter(HostPort::isUnixSocket))
                        .toList());
        return new Running(storage, replication, background, clients);
    }

    private void onFatal(String what, @Nullable Throwable cause) {
        if (cause instanceof DiskLost) {
            lost.release();
        } else {
            fatal.onFatal(what, cause);
        }
    }

    /** Starts the parts again if this node began as a founder, and then found that its cluster already runs. */
    private void rejoin() {
        try {
            while (true) {
                lost.acquire();
                synchronized (this) {
                    if (closed) {
                        return;
                    }
                    parts.closeAll();
                    running = open();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RaftStartException | RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                fatal.onFatal(Reason.of(e), e);
            }
        }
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
     * Starts a node and returns once its ports are open. It may not know a leader yet. A node that replaces a lost member
     * waits until the cluster has accepted it, or the thread is interrupted.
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
        } catch (FileSystemException | UncheckedIOException e) {
            throw new NodeStartException(Reason.of(e), e);
        } catch (IOException | RaftStartException | StateOpenException | StorageException e) {
            throw new NodeStartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The TCP addresses that serve clients, with the actual port where port 0 was set. */
    public List<InetSocketAddress> clientAddresses() {
        return running.clients().port.addresses();
    }

    /**
     * A channel to the client port's services for callers in this process. It bypasses TCP, but has the same checks,
     * deadlines, metadata and trailers. The node closes the channel when it closes.
     */
    public Channel channel() {
        return running.clients().port.channel();
    }

    /** Lets tests pause, partition or crash this node. */
    public NodeFaults faults() {
        return faults;
    }

    public long memberId() {
        return running.storage().identity.memberId();
    }

    /** Whether this node leads its cluster now. */
    public boolean isLeader() {
        return running.replication().leads();
    }

    /** The member that leads, as far as this node knows; 0 if it knows none. */
    public long leaderId() {
        return running.replication().group.leadership().leaderId();
    }

    /** The newest term that this node knows. */
    public long term() {
        return running.replication().group.term();
    }

    /** Completes once this member has all that its cluster has committed so far; fails if no majority confirms that. */
    CompletableFuture<?> awaitCluster(long deadlineNanos) {
        return running.replication().gate.awaitCluster(deadlineNanos);
    }

    /** The member list that this node has applied, with the changes that are under way. */
    List<MemberRecord> members() {
        return running.background().members.list();
    }

    /** For {@link NodeFaults#pause}: all threads that receive, send, answer or apply wait for the latch. */
    synchronized void hold(CountDownLatch until) {
        if (!closed) {
            running.replication().groupState.hold(until);
            running.replication().group.hold(until);
            running.replication().clientLoops.hold(until);
            running.storage().answers.hold(until);
            running.background().clock.hold(until);
        }
    }

    /** Stops the node as if it had crashed: see {@link NodeFaults#crash}. */
    void crash() {
        rejoining.interrupt();
        faults.end();
        synchronized (this) {
            if (!closed) {
                running.clients().port.abandon();
                running.replication().group.abandon();
                parts.closeAfter(running.storage().state);
                try {
                    running.storage().state.abandon();
                } finally {
                    closeParts();
                }
            }
        }
    }

    /** Closes without handing over leadership, for when all members close at once. */
    public void leave() {
        rejoining.interrupt();
        faults.end();
        synchronized (this) {
            if (!closed) {
                running.replication().group.abandon();
                closeParts();
            }
        }
    }

    /** Stops the node: hands over leadership, ends open calls and flushes the data. Blocks; may be called twice. */
    @Override
    public final void close() {
        rejoining.interrupt();
        faults.end(); // outside the node's lock, because a pause locks the faults first and then the node
        closeParts();
    }

    private synchronized void closeParts() {
        closed = true;
        parts.closeAll();
    }
}
