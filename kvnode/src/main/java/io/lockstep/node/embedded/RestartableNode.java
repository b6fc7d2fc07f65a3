package io.lockstep.node.embedded;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.lockstep.node.KvNode;
import io.lockstep.node.NodeStartException;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.proto.fault.LinkFaultFiles;
import io.lockstep.proto.fault.LinkFaultFormatter;
import io.lockstep.proto.fault.LinkFaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One node of the cluster across its restarts. It keeps the same data and ports while the node is stopped and
 * restarted. Changes need the cluster's lock; reads do not.
 */
final class RestartableNode {
    private final int number;
    private final NodeConfig config;
    private final Channel channel = new NodeChannel(this::node);

    /** Written by the test's thread, read by the threads that call the channel. */
    private volatile @Nullable KvNode node;

    private volatile boolean running;
    private volatile boolean paused;
    private volatile boolean removed;

    RestartableNode(int number, NodeConfig config) {
        this.number = number;
        this.config = config;
    }

    int number() {
        return number;
    }

    String clientUrl() {
        return config.listenClientUrls().get(0).url();
    }

    Channel channel() {
        return channel;
    }

    KvNode node() {
        KvNode known = node;
        if (known == null) {
            throw new IllegalStateException("node " + number + " was never started");
        }
        return known;
    }

    /** Whether {@link #recover} has found that the node's member was removed from the cluster. */
    boolean isRemoved() {
        return removed;
    }

    /** Whether the node is running and not paused. */
    boolean isUp() {
        return running && !paused;
    }

    /** Like {@link #isUp}, but also false for a node that has ended by itself, as a removed member does. */
    boolean canAnswer() {
        return isUp() && !hasEndedByItself();
    }

    boolean hasEndedByItself() {
        return running && node().channel() instanceof ManagedChannel own && own.isShutdown();
    }

    /** Over a slower link, the responses to heartbeats may come too late. */
    Duration reliableDelay() {
        return config.electionTimeout().dividedBy(5);
    }

    /** Returns a text like {@code node3 (index 2) is paused}, or empty if the node has no fault. */
    Optional<String> describeFault(LinkFaults links) {
        if (removed) {
            return Optional.of(name() + " was removed from the cluster");
        }
        if (hasEndedByItself()) {
            return Optional.of(name() + " has stopped by itself");
        }
        String fault = !running ? "stopped" : paused ? "paused" : LinkFaultFormatter.of(links, number);
        return fault.isEmpty() ? Optional.empty() : Optional.of(name() + " is " + fault);
    }

    String name() {
        return LinkFaultFiles.name(number) + " (index " + number + ")";
    }

    void start() {
        KvNode last = node;
        try {
            node = last == null ? KvNode.start(config) : last.faults().restart(config);
        } catch (RuntimeException e) {
            // An interrupt closes the node's files, so the failure would blame its directory.
            ClusterStartException.throwIfInterrupted("starting " + name());
            throw e;
        }
        running = true;
        paused = false;
        removed = false;
    }

    /**
     * Resumes or restarts the node, unless its member was removed. Only the node's refusal to start tells that, because
     * the member list is not readable without a user once auth is enabled.
     */
    void recover() {
        resume();
        if (removed || canAnswer()) {
            return;
        }
        close();
        try {
            start();
        } catch (NodeStartException refusal) {
            removed = String.valueOf(refusal.getMessage()).contains("was removed from the cluster");
            if (!removed) {
                throw refusal;
            }
        }
    }

    void close() {
        end(KvNode::close);
    }

    void crash() {
        end(known -> known.faults().crash());
    }

    /** Stops the node gracefully without handing over leadership, since the other nodes are stopping too. */
    void leave() {
        end(KvNode::leave);
    }

    private void end(Consumer<KvNode> how) {
        if (running) {
            running = false;
            paused = false;
            how.accept(node());
        }
    }

    void pause() {
        if (running) {
            node().faults().pause();
            paused = true;
        }
    }

    void resume() {
        if (running) {
            node().faults().resume();
            paused = false;
        }
    }

    /** Runs the action on all nodes in parallel, and waits for all of them. If any has failed, throws one failure. */
    static void all(List<RestartableNode> members, Consumer<RestartableNode> what) {
        List<CompletableFuture<Void>> each = new ArrayList<>();
        for (RestartableNode member : members) {
            each.add(CompletableFuture.runAsync(
                    () -> what.accept(member),
                    task -> DaemonThreads.newThread(task, "embedded-node-" + member.number())
                            .start()));
        }
        RuntimeException failure = null;
        for (CompletableFuture<Void> one : each) {
            try {
                one.join();
            } catch (CompletionException e) {
                failure = e.getCause() instanceof RuntimeException cause ? cause : e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
