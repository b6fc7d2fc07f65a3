package io.lockstep.cli.local;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.Consistency;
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
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Whether the nodes serve, and who leads: asked from outside, as a user would. */
public final class Readiness implements AutoCloseable {
    private static final Duration ATTEMPT = Duration.ofSeconds(2);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final String NO_USER = "etcdserver: user name is empty";
    private static final String WRONG_PASSWORD = "etcdserver: authentication failed";

    private final LocalCluster cluster;
    private final UnaryOperator<KvClientBuilder> who;
    private final KvClient client;
    /** Each asks one node only. */
    private final Map<LocalNode, KvClient> clients = new HashMap<>();

    /** @param who has the client ask as the user who calls, if there is one */
    public Readiness(LocalCluster cluster, UnaryOperator<KvClientBuilder> who) {
        this.cluster = cluster;
        this.who = who;
        this.client = client(cluster.file().endpoints());
    }

    private KvClient client(List<String> endpoints) {
        return who.apply(KvClient.builder()
                        .endpoints(endpoints.toArray(String[]::new))
                        .timeout(ATTEMPT)
                        .keepAlive(Duration.ZERO)
                        .nativeTransport(false))
                .build();
    }

    /** Waits until each of these nodes has a quorum behind it; fails when one ends, or after {@code patience}. */
    public void await(List<LocalNode> nodes, Duration patience, Console console) {
        long deadline = System.nanoTime() + patience.toNanos();
        List<LocalNode> missing = new ArrayList<>(nodes);
        String last = "";
        while (!missing.isEmpty()) {
            for (LocalNode node : List.copyOf(missing)) {
                if (node.pid().isEmpty()) {
                    throw new CommandFailed(node.name() + " ended: " + node.lastWords() + " (more: "
                            + cluster.site().command("logs " + node.number()) + ")");
                }
                last = whyNot(node);
                if (last.isEmpty()) {
                    missing.remove(node);
                    console.say(node.name() + " serves");
                }
            }
            if (!missing.isEmpty() && System.nanoTime() - deadline > 0) {
                throw new CommandFailed(missing.get(0).name() + " did not serve within " + patience.toSeconds() + " s: "
                        + last + " (see " + cluster.site().command("status") + " and "
                        + cluster.site().command("logs " + missing.get(0).number()) + ")");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Why the node does not serve; empty: it does. A site that has lost its source knows its members, but not the newest keys. */
    private String whyNot(LocalNode node) {
        try {
            clients.computeIfAbsent(node, one -> client(List.of(one.endpoint())))
                    .cluster()
                    .members(Consistency.linearizable())
                    .join();
            return "";
        } catch (CompletionException refused) {
            String reason = String.valueOf(
                    refused.getCause() == null ? refused : refused.getCause().getMessage());
            // Who is nobody hears so from a node that would serve somebody.
            return isAboutCaller(reason) || reason.equals("etcdserver: permission denied") ? "" : reason;
        }
    }

    /** What each node says of itself, in their order; empty where one does not answer. */
    public List<Optional<StatusResponse>> statuses() {
        List<CompletableFuture<Optional<StatusResponse>>> answers = new ArrayList<>();
        for (LocalNode node : cluster.nodes()) {
            answers.add(
                    node.pid().isEmpty()
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : client.maintenance()
                                    .status(Endpoint.parse(node.endpoint()))
                                    .handle((status, error) -> answer(status, error)));
        }
        try {
            return answers.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException refused) {
            throw refused.getCause() instanceof CommandFailed known ? known : refused;
        }
    }

    private static boolean isAboutCaller(String reason) {
        return reason.contains(NO_USER) || reason.contains(WRONG_PASSWORD);
    }

    private static Optional<StatusResponse> answer(@Nullable StatusResponse status, @Nullable Throwable error) {
        String reason = error == null ? "" : String.valueOf(error.getMessage());
        if (isAboutCaller(reason)) {
            throw new CommandFailed((reason.contains(NO_USER) ? "the cluster answers users only" : reason)
                    + ": say who asks, with LOCKSTEP_USER=NAME:PASSWORD");
        }
        return Optional.ofNullable(status);
    }

    /** As {@link #leader()}, but an election that is under way may take its time. */
    public OptionalInt awaitLeader(Duration patience) {
        long deadline = System.nanoTime() + patience.toNanos();
        OptionalInt leader = leader();
        while (leader.isEmpty() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(PAUSE_NANOS);
            leader = leader();
        }
        return leader;
    }

    /** The number of the node that says of itself that it leads; the highest term wins, should two say so. */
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
        client.close();
        clients.values().forEach(KvClient::close);
    }
}
