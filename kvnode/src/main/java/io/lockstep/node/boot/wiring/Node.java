package io.lockstep.node.boot.wiring;

import com.google.common.base.Throwables;
import io.grpc.Channel;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.HeapTooSmallException;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.boot.ports.PortSecurityWarnings;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.DiskLostException;
import io.lockstep.node.raft.FatalErrorListener;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.state.apply.StateOpenException;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.storage.StorageException;
import io.lockstep.proto.failure.ExceptionMessages;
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
 * One node of a cluster in this process. It starts in four stages, each built on those before it, and closes them in
 * the reverse order:
 *
 * <ol>
 *   <li>{@link StorageStage}: the data directory and the replicated state.
 *   <li>{@link ReplicationStage}: the Raft group, the write path and the read path.
 *   <li>{@link BackgroundTasksStage}: maintenance, membership changes and the timer.
 *   <li>{@link ClientPortStage}: the client port.
 * </ol>
 *
 * <p>The stages also build the parts that replicate between clusters (sites and shared prefixes). This class does not
 * touch them, and a cluster on its own can be understood without them.
 */
public final class Node implements AutoCloseable {
    /** Applications configure this logger by the name of the public class. */
    private static final Logger LOG = LoggerFactory.getLogger("io.lockstep.node.KvNode");

    private final CloseableStack parts = new CloseableStack();
    private final NodeConfig config;
    private final HostEnvironment host;
    private final Consumer<Boolean> authenticationCheck;
    /** Written under the lock by the starting thread, and by {@link #rejoin}; read by callers' threads. */
    private volatile Running running;
    /** The thread of {@link #rejoin}, which holds the lock while it waits. The closing thread interrupts it. */
    private final Thread rejoining = DaemonThreads.newThread(this::rejoin, "lockstep-rejoin");
    /** A Raft thread releases this semaphore when it finds that this node has lost its disk. */
    private final Semaphore lost = new Semaphore(0);

    /** Set by the thread of a part that fails, and read by the starting thread. */
    private volatile boolean failed;

    private boolean closed;

    record Running(
            StorageStage storage,
            ReplicationStage replication,
            BackgroundTasksStage background,
            ClientPortStage clients) {}

    private Node(NodeConfig config, HostEnvironment host, Consumer<Boolean> authenticationCheck)
            throws IOException, RaftStartException {
        this.config = config;
        this.host = host;
        this.authenticationCheck = authenticationCheck;
        try {
            running = open(false);
        } catch (Throwable e) {
            close();
            throw e;
        }
        if (config.recovery().replaceLostMembers()) {
            rejoining.start();
        }
    }

    /** @param isLost whether this node has found its cluster running without it */
    private Running open(boolean isLost) throws IOException, RaftStartException {
        FatalErrorListener listener = (what, cause) -> onFatal(what, cause, isLost);
        StartupContext context = new StartupContext(
                config,
                listener,
                host.logLevel(),
                host.peerFaults(),
                host.clock(),
                new AdmissionControl(KvException::tooManyRequests),
                new PrometheusRegistry(),
                parts);
        StorageStage storage = new StorageStage(context, isLost);
        ReplicationStage replication = new ReplicationStage(context, storage);
        BackgroundTasksStage background = new BackgroundTasksStage(context, storage, replication);
        CompletableFuture<Void> caughtUp = host.catchUp().await(context, storage, replication);
        // The state is complete only now that the log has been replayed.
        try (ReadView view = storage.view()) {
            authenticationCheck.accept(view.permissions().enabled());
        }
        ClientPortStage clients = new ClientPortStage(context, storage, replication, background, caughtUp);
        if (!failed) { // Operators look for the reason in the last line of the log.
            announce(storage, clients);
        }
        return new Running(storage, replication, background, clients);
    }

    private void announce(StorageStage storage, ClientPortStage clients) throws IOException {
        PortSecurityWarnings.of(config).forEach(LOG::warn);
        if (!clients.caughtUp.isDone()) {
            LOG.info("member {} is catching up, and answers only probes until then", config.name());
        }
        clients.caughtUp.thenRun(() -> logServing(storage, clients)).runAfterBoth(clients.published, this::logReady);
    }

    /** Test harnesses wait for these words of etcd's log, and then write at once. */
    private void logReady() {
        if (!failed) {
            if (SettingSources.isInPlaceOfEtcd(System.getenv())) {
                LOG.info("gRPC health: {\"status\":\"SERVING\"}"); // Testcontainers for Node.js waits for this field.
            }
            LOG.info("ready to serve client requests");
        }
    }

    private void logServing(StorageStage storage, ClientPortStage clients) {
        if (failed) {
            return;
        }
        LOG.info(
                "member {} ({}) of cluster {} serves clients on {}",
                config.name(),
                Long.toHexString(storage.identity.memberId()),
                Long.toHexString(storage.identity.clusterId()),
                Stream.concat(
                                clients.port.addresses().stream(),
                                config.listenClientUrls().stream().filter(HostPort::isUnixSocket))
                        .toList());
    }

    private void onFatal(String what, @Nullable Throwable cause, boolean hasRestarted) {
        if (cause instanceof DiskLostException && !hasRestarted) {
            lost.release();
        } else {
            failed = true;
            host.fatal().onFatal(what, cause);
        }
    }

    /** Restarts the node's parts, once, if this node tried to bootstrap a cluster that turned out to be running. */
    private void rejoin() {
        try {
            lost.acquire();
            synchronized (this) {
                if (!closed) {
                    uninterrupted(parts::closeAll);
                    running = open(true);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RaftStartException | RuntimeException e) {
            if (!Thread.currentThread().isInterrupted()) {
                host.fatal().onFatal(ExceptionMessages.of(e), e);
            }
        }
    }

    /** A node could not start. The message is one line that says what is wrong and what to do. */
    public static final class NotStarted extends Exception {
        private static final long serialVersionUID = 1L;

        private NotStarted(String message, Throwable cause) {
            super(message, cause);
        }

        /** Whether every further start fails too, until an operator acts. */
        public boolean isFinal() {
            return Throwables.getCausalChain(this).stream()
                    .anyMatch(cause -> (cause instanceof RaftStartException refusal && refusal.isFinal())
                            || cause instanceof HeapTooSmallException
                            || (cause instanceof StorageException storage && storage.isDamage()));
        }
    }

    /** Starts a node and returns once its ports are open. */
    public static Node start(NodeConfig config, HostEnvironment host) throws NotStarted {
        return start(config, host, isEnabled -> {});
    }

    /**
     * Starts a node, unless the check throws.
     *
     * @param authenticationCheck is told whether authentication is enabled, before the client port opens
     */
    public static Node start(NodeConfig config, HostEnvironment host, Consumer<Boolean> authenticationCheck)
            throws NotStarted {
        try {
            return new Node(config, host, authenticationCheck);
        } catch (FileSystemException | UncheckedIOException e) {
            throw new NotStarted(ExceptionMessages.of(e), e);
        } catch (IOException | RaftStartException | StateOpenException | StorageException | HeapTooSmallException e) {
            throw new NotStarted(String.valueOf(e.getMessage()), e);
        }
    }

    public List<InetSocketAddress> clientAddresses() {
        return running.clients().port.addresses();
    }

    public Channel channel() {
        return running.clients().port.channel();
    }

    public SimulatedPeerFaults peerFaults() {
        return host.peerFaults();
    }

    /** Whether this member still refuses its clients: see {@link StartupCatchUpWait}. */
    public boolean isCatchingUp() {
        return !running.clients().caughtUp.isDone();
    }

    /** Whether this member has learned of its removal from the cluster. */
    public boolean isRemoved() {
        return running.replication().group.removal().isDone();
    }

    /** Says which members a new cluster still waits for, and what to do; empty if it waits for none. */
    public String bootstrapWait() {
        return running.replication().group.bootstrapWait();
    }

    public long memberId() {
        return running.storage().identity.memberId();
    }

    public boolean isLeader() {
        return running.replication().member.leads();
    }

    public long leaderId() {
        return running.replication().group.leadership().leaderId();
    }

    public long term() {
        return running.replication().group.term();
    }

    /** Completes once this member has applied all that its cluster has committed so far. Fails without a majority. */
    public CompletableFuture<?> awaitCluster(long deadlineNanos) {
        return running.replication().gate.awaitCluster(deadlineNanos);
    }

    Running running() {
        return running;
    }

    /** The member list that this node has applied, including members that are joining or leaving. */
    public List<MemberRecord> members() {
        return running.replication().member.members();
    }

    /** Pauses the node for a test: all threads that receive, send, answer or apply wait for the latch. */
    public synchronized void hold(CountDownLatch until) {
        if (!closed) {
            running.replication().stateMachine.hold(until);
            running.replication().group.hold(until);
            running.replication().clientLoops.hold(until);
            running.storage().completionExecutors.hold(until);
            running.background().scheduler.hold(until);
        }
    }

    /** Stops the node like a crash: it hands nothing over, answers no call, and does not flush the state. */
    public void crash() {
        closeAfter(() -> {
            running.clients().port.abandon();
            running.replication().group.abandon();
            parts.closeAfter(running.storage().state);
            running.storage().state.abandon();
        });
    }

    /** Closes the node without transferring leadership. */
    public void leave() {
        closeAfter(() -> running.replication().group.abandon());
    }

    @Override
    public void close() {
        closeAfter(() -> {});
    }

    /** Returns once the data directory is free. If another thread has begun to close, the lock waits for it. */
    private void closeAfter(Runnable first) {
        rejoining.interrupt();
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            uninterrupted(() -> {
                try {
                    first.run();
                } finally {
                    parts.closeAll();
                }
            });
        }
    }

    /**
     * Closes on a separate thread, because an interrupt would abort the waits for the parts' threads, and their writes.
     */
    private static void uninterrupted(Runnable closing) {
        CompletableFuture.runAsync(
                        closing,
                        task -> DaemonThreads.newThread(task, "lockstep-close").start())
                .join();
    }
}
