package io.lockstep.node;

import com.google.common.base.Throwables;
import io.grpc.Channel;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.boot.wiring.HostEnvironment;
import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.boot.wiring.SimulatedPeerFaults;
import io.lockstep.node.boot.wiring.StartupCatchUpWait;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.proto.failure.ExceptionMessages;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.ServiceConfigurationError;

/** One node of a cluster, running in this process. Any thread may call it. */
public final class KvNode implements AutoCloseable {
    private static final String LIBRARY_HINT = "; your application's RocksDB, gRPC, Netty or protobuf may be too old:"
            + " import lockstep-bom, or run the cluster in another process; see docs/use/embedding.md";

    private final Node node;
    private final NodeFaults faults;

    KvNode(Node node) {
        this.node = node;
        this.faults = new NodeFaults(node);
    }

    /**
     * Starts a node that logs an error and closes itself if it later can't continue. It never ends the process.
     *
     * @see #start(NodeConfig, FatalHandler)
     */
    public static KvNode start(NodeConfig config) {
        return startBehind(new SimulatedPeerFaults(), config);
    }

    static KvNode startBehind(SimulatedPeerFaults peerFaults, NodeConfig config) {
        LogAndCloseHandler fatal = new LogAndCloseHandler();
        KvNode node = startBehind(peerFaults, config, fatal);
        fatal.started(node);
        return node;
    }

    /**
     * Starts a node and returns once its ports are open. It may not know a leader yet. A node that replaces a lost
     * member waits until the cluster has accepted it, or the thread is interrupted.
     *
     * @param fatal notified once if the node later can't continue; may run on any thread, and must not block
     * @throws ConfigException if a setting is wrong
     * @throws NodeStartException if the node can't start; the message says why and what to do
     */
    public static KvNode start(NodeConfig config, FatalHandler fatal) {
        return startBehind(new SimulatedPeerFaults(), config, fatal);
    }

    private static KvNode startBehind(SimulatedPeerFaults peerFaults, NodeConfig config, FatalHandler fatal) {
        try {
            var host = new HostEnvironment(
                    fatal::onFatal,
                    KvNode::refuseLogLevel,
                    peerFaults,
                    MaintenanceClock.SYSTEM,
                    StartupCatchUpWait.NONE);
            return new KvNode(Node.start(config, host));
        } catch (Node.NotStarted e) {
            throw new NodeStartException(
                    e.getMessage() + (suggestsOldLibrary(e) ? LIBRARY_HINT : ""), Objects.requireNonNull(e.getCause()));
        } catch (RuntimeException | LinkageError | ServiceConfigurationError e) {
            if (suggestsOldLibrary(e)) {
                throw new NodeStartException(ExceptionMessages.of(e) + LIBRARY_HINT, e);
            }
            throw e;
        }
    }

    /** An old library lacks a class or a method. RocksDB instead returns null for an option that it does not know. */
    private static boolean suggestsOldLibrary(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof LinkageError || cause instanceof NullPointerException);
    }

    private static void refuseLogLevel(String level) {
        throw new UnsupportedOperationException(
                "this node runs inside an application: change the level of the application's log");
    }

    /** The TCP addresses that serve clients, with the actual port if the setting asked for port 0. */
    public List<InetSocketAddress> clientAddresses() {
        return node.clientAddresses();
    }

    /**
     * A channel to the client port's services for callers in this process. It bypasses TCP, but has the same checks,
     * deadlines, metadata and trailers. The node closes the channel when it closes.
     */
    public Channel channel() {
        return node.channel();
    }

    /** Lets tests pause, partition or crash this node. */
    public NodeFaults faults() {
        return faults;
    }

    /** The id of this node's member, as {@code kv member list} shows it in hexadecimal. */
    public long memberId() {
        return node.memberId();
    }

    /** Whether this node leads its cluster now. */
    public boolean isLeader() {
        return node.isLeader();
    }

    /** The member id of the leader as this node knows it, or 0 if it knows of no leader. */
    public long leaderId() {
        return node.leaderId();
    }

    /** The newest Raft term that this node knows of. */
    public long term() {
        return node.term();
    }

    Node inner() {
        return node;
    }

    /** Closes the node without handing over leadership. Use it when all members close at once. */
    public void leave() {
        faults.end();
        node.leave();
    }

    /**
     * Stops the node: hands over leadership, ends open calls and flushes the data. Blocks until the data directory is
     * free, also if the thread is interrupted, or if another thread or the node itself began to close it.
     */
    @Override
    public final void close() {
        faults.end();
        node.close();
    }
}
