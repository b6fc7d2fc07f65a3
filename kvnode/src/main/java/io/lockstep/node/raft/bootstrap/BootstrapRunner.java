package io.lockstep.node.raft.bootstrap;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.DiskLostException;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.jraft.RaftNode;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.node.raft.lifecycle.GroupLifecycle;
import io.lockstep.node.raft.transport.PeerTransport;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.peer.JoinReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs the first start of an initial member (a <i>founder</i>) on a separate thread. The thread bootstraps the cluster,
 * starts JRaft's node, and triggers the first election.
 *
 * <p>Founders usually start at the same time, so their election timeouts also expire at the same time. They would wait
 * for a whole timeout, and then often split the vote. To avoid that, the founder with the lowest id starts an election
 * as soon as the other founders can vote. This is only an optimisation: if that election fails, the usual timeouts
 * start another one.
 *
 * <p>This class also runs for a founder that has lost its disk, if no other member responded when that founder started.
 * If the founder is configured to be replaced after such a loss, a second thread keeps asking the other members whether
 * the cluster is already running. {@link BootstrapProtocol} alone would not always detect the loss, because the
 * founder's settings may yield a different cluster id by now, and the other members would then refuse its calls.
 */
public final class BootstrapRunner implements AutoCloseable {
    private static final String CAN_VOTE = "voting";
    private static final long RETRY_MILLIS = 10;
    private static final long PROBE_MILLIS = 1_000;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final GroupContext context;
    private final RaftConfig config;
    private final BootstrapProtocol bootstrap;
    private final PeerMessenger messenger;
    private final GroupLifecycle.Starter node;
    private final Thread thread;
    private final Thread probes;
    /** Only a node with an empty directory can join as a new member. Restored data may be the only copy. */
    private final boolean isReplaceable;

    /**
     * Held by the bootstrap thread while it runs JRaft's code, and by the closing thread while it interrupts. An
     * interrupt closes the file that is being written, which JRaft would report as a broken disk.
     */
    private final ReentrantLock inJRaft = new ReentrantLock();

    public BootstrapRunner(
            GroupContext context, BootstrapProtocol bootstrap, PeerTransport transport, GroupLifecycle.Starter node) {
        this.context = context;
        this.config = context.config();
        this.bootstrap = bootstrap;
        this.messenger = transport.calls();
        this.node = node;
        this.isReplaceable = config.cluster().replacesLost() && !new DataDirState(config.directory()).isRestored();
        this.thread = DaemonThreads.newThread(
                this::run, "raft-bootstrap-" + config.me().idText());
        this.probes = DaemonThreads.newThread(this::probe, thread.getName() + "-probes");
    }

    public void start() {
        thread.start();
        if (isReplaceable) {
            probes.start();
        }
    }

    private void probe() {
        List<PeerAddress> others = config.cluster().initialMembers().stream()
                .filter(member -> !member.equals(config.me()))
                .flatMap(member -> config.cluster().members().routeTo(member).addresses().stream())
                .toList();
        ClusterProber members = new ClusterProber(others, config.port().tls());
        try {
            for (Thread.sleep(PROBE_MILLIS); !bootstrap.isDone(); Thread.sleep(PROBE_MILLIS)) {
                if (members.ask(config.directory()).stream().anyMatch(JoinReply::getRunning) && !bootstrap.isDone()) {
                    refused(config.title() + " has an empty data directory, but its cluster is already running");
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RaftStartException e) {
            context.lifecycle().onFatal(ExceptionMessages.of(e), e);
        }
    }

    private void refused(String why) {
        context.lifecycle().onFatal(why, isReplaceable ? new DiskLostException() : null);
    }

    private void run() {
        try {
            String refusal = bootstrap.run(messenger);
            if (refusal == null) {
                startNode();
                electFirst();
            } else {
                refused(refusal);
            }
        } catch (InterruptedException e) {
            // The group is being closed.
            Thread.currentThread().interrupt();
        } catch (IOException | RaftStartException | RuntimeException e) {
            context.lifecycle().onFatal(ExceptionMessages.of(e), e);
        }
    }

    private void startNode() throws InterruptedException, RaftStartException {
        inJRaft.lockInterruptibly();
        try {
            context.lifecycle().start(node);
        } finally {
            inJRaft.unlock();
        }
    }

    private void electFirst() throws InterruptedException {
        messenger.handle(CAN_VOTE, (from, payload) -> CompletableFuture.completedFuture(ByteString.EMPTY));
        RaftNode started = context.lifecycle().node();
        if (started != null && isFirst() && awaitVoters()) {
            inJRaft.lockInterruptibly();
            try {
                started.requests().campaignFirst();
            } finally {
                inJRaft.unlock();
            }
        }
    }

    private boolean isFirst() {
        return config.cluster().initialMembers().size() > 1
                && config.cluster().initialMembers().stream()
                        .allMatch(member -> Long.compareUnsigned(config.me().memberId(), member.memberId()) <= 0);
    }

    /** Waits up to one election timeout until all other founders can vote. Returns whether they can. */
    private boolean awaitVoters() throws InterruptedException {
        List<PeerMember> missing = new ArrayList<>(config.cluster().initialMembers());
        missing.remove(config.me());
        long deadlineNanos = System.nanoTime() + config.electionTimeout().toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            missing.removeIf(this::canVote);
            if (missing.isEmpty()) {
                return true;
            }
            Thread.sleep(RETRY_MILLIS);
        }
        return false;
    }

    private boolean canVote(PeerMember member) {
        try {
            messenger
                    .call(member.memberId(), CAN_VOTE, ByteString.EMPTY, config.electionTimeout())
                    .get();
            return true;
        } catch (ExecutionException e) {
            return false; // the member is not ready, or its version does not support this call
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Waits up to 5 s for the bootstrap thread to leave JRaft, interrupts it, and waits up to 5 s for it to end. */
    @Override
    public void close() {
        probes.interrupt();
        try {
            boolean outside = inJRaft.tryLock(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            thread.interrupt();
            if (outside) {
                inJRaft.unlock();
            }
            thread.join(TimeUnit.SECONDS.toMillis(CLOSE_TIMEOUT_SECONDS));
        } catch (InterruptedException e) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}
