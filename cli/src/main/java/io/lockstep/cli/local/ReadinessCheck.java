package io.lockstep.cli.local;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.KvClientBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Checks through the client API whether the local nodes serve requests, and which one leads. */
public final class ReadinessCheck implements AutoCloseable {
    private static final Duration ATTEMPT = Duration.ofSeconds(2);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final String NO_USER = "etcdserver: user name is empty";
    private static final String WRONG_PASSWORD = "etcdserver: authentication failed";
    /**
     * The command that a node suggests after it has lost its disk. The node does not know that it belongs to a local
     * cluster, which has no settings file.
     */
    private static final String REPLACE_MEMBER = "\"kv recover --config-file FILE --endpoints HOST:PORT\"";

    private final LocalCluster cluster;
    private final UnaryOperator<KvClientBuilder> who;
    /** A client for each node, by its endpoint. A shared client would log in at one node, which may be cut off. */
    private final Map<String, KvClient> clients = new HashMap<>();

    /** @param who adds the user's credentials to a client, if there are any */
    public ReadinessCheck(LocalCluster cluster, UnaryOperator<KvClientBuilder> who) {
        this.cluster = cluster;
        this.who = who;
    }

    private KvClient client(LocalNode node) {
        return clients.computeIfAbsent(node.endpoint(), this::connect);
    }

    private KvClient connect(String endpoint) {
        return who.apply(KvClient.builder()
                        .endpoints(endpoint)
                        .timeout(ATTEMPT)
                        .keepAlive(Duration.ZERO)
                        .nativeTransport(false))
                .build();
    }

    /** Waits until each node answers a linearizable read. Fails if a node exits, or after the timeout. */
    public void await(List<LocalNode> nodes, Duration timeout, Consumer<LocalNode> onServing) {
        long deadline = System.nanoTime() + timeout.toNanos();
        List<LocalNode> missing = new ArrayList<>(nodes);
        String last = "";
        while (!missing.isEmpty()) {
            for (LocalNode node : List.copyOf(missing)) {
                requireRunning(node);
                last = whyNot(node);
                if (last.isEmpty()) {
                    missing.remove(node);
                    onServing.accept(node);
                }
            }
            if (!missing.isEmpty() && System.nanoTime() - deadline > 0) {
                throw new CommandFailed(missing.get(0).name() + " did not serve within " + timeout.toSeconds() + " s: "
                        + last + " (see " + cluster.site().command("status") + " and "
                        + cluster.site().command("logs " + missing.get(0).number()) + ")");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    void requireRunning(LocalNode node) {
        if (node.pid().isEmpty()) {
            String reason =
                    node.lastLogLine().replace(REPLACE_MEMBER, cluster.site().command("recover --lost " + node.name()));
            throw new CommandFailed(node.name() + " ended: " + reason + " (more: "
                    + cluster.site().command("logs " + node.number()) + ")");
        }
    }

    /** Makes one attempt to let the node apply all writes that are acknowledged by now. */
    void catchUp(LocalNode node) {
        whyNot(node);
    }

    /**
     * Returns why the node does not serve, or an empty string if it does. It reads the auth status, which is
     * linearizable and needs no user. A standby without its source could not answer a linearizable read of keys.
     */
    private String whyNot(LocalNode node) {
        try {
            client(node).auth().status().join();
            return "";
        } catch (CompletionException refused) {
            String reason = String.valueOf(
                    refused.getCause() == null ? refused : refused.getCause().getMessage());
            // An authentication error shows that the node is serving.
            return isAboutCaller(reason) ? "" : reason;
        }
    }

    /** Returns the status of each node in order, with an empty entry for a node that does not answer. */
    public List<Optional<StatusResponse>> statuses() {
        List<CompletableFuture<Optional<StatusResponse>>> responses = new ArrayList<>();
        for (LocalNode node : cluster.nodes()) {
            responses.add(
                    !node.isUp()
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : client(node)
                                    .maintenance()
                                    .status(Endpoint.parse(node.endpoint()))
                                    .handle((status, error) -> response(status, error)));
        }
        try {
            return responses.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException refused) {
            throw refused.getCause() instanceof CommandFailed known ? known : refused;
        }
    }

    static boolean isAboutCaller(String reason) {
        return reason.contains(NO_USER) || reason.contains(WRONG_PASSWORD);
    }

    private static Optional<StatusResponse> response(@Nullable StatusResponse status, @Nullable Throwable error) {
        String reason = error == null ? "" : String.valueOf(error.getMessage());
        if (isAboutCaller(reason)) {
            throw new CommandFailed((reason.contains(NO_USER) ? "the cluster requires authentication" : reason)
                    + ": set LOCKSTEP_USER=NAME:PASSWORD");
        }
        return Optional.ofNullable(status);
    }

    /** Like {@link #leader()}, but waits for an election in progress. */
    public OptionalInt awaitLeader(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        OptionalInt leader = leader();
        while (leader.isEmpty() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(PAUSE_NANOS);
            leader = leader();
        }
        return leader;
    }

    /** Returns the number of the node that claims to lead. If two do, the higher term wins. */
    private OptionalInt leader() {
        int leader = 0;
        long term = -1;
        List<Optional<StatusResponse>> statuses = statuses();
        for (int i = 0; i < statuses.size(); i++) {
            Optional<StatusResponse> status = statuses.get(i);
            if (status.isPresent()
                    && status.get().getLeader() == status.get().getHeader().getMemberId()
                    && status.get().getLeader() != 0
                    && status.get().getRaftTerm() > term) {
                leader = i + 1;
                term = status.get().getRaftTerm();
            }
        }
        return leader == 0 ? OptionalInt.empty() : OptionalInt.of(leader);
    }

    @Override
    public void close() {
        clients.values().forEach(KvClient::close);
    }
}
