package io.lockstep.console.cluster;

import io.lockstep.api.Member;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.StatusResponse;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.input.TokenizedLine;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SiteStatus;
import io.lockstep.console.cluster.PolledStatus.Contact;
import io.lockstep.console.cluster.PolledStatus.Topology;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.proto.host.TlsPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Polls one endpoint for its status in every round. None of its requests needs a majority. */
final class StatusPoller implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The member list and the metrics cost a member much more than its status, so they are read only this often. */
    private static final int ROUNDS_BETWEEN_DETAILS = 5;

    /** A refused log-in costs the member a password hash, so it is rarely repeated. */
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(15);

    private final Endpoint endpoint;
    private final MemberClientFactory clients;
    private final KvClient client;
    private final Thread thread;

    /** Written by the poller's thread, read by the monitor's. */
    private volatile PolledStatus polled;

    private @Nullable MemberMetrics metrics;

    StatusPoller(Endpoint endpoint, MemberClientFactory clients, PollSchedule schedule) {
        this.endpoint = endpoint;
        this.clients = clients;
        this.client = clients.open(endpoint);
        this.polled = PolledStatus.pending(endpoint);
        this.thread = DaemonThreads.newThread(() -> run(schedule), "console-probe-" + endpoint);
        thread.start();
    }

    PolledStatus polled() {
        return polled;
    }

    SingleMemberClient memberClient(String name) {
        if (clients.skips(endpoint)) {
            throw new CommandFailed(skipped());
        }
        return new SingleMemberClient(
                name,
                client,
                " --endpoints " + TokenizedLine.escape(SiteDiscovery.address(endpoint)) + clients.options());
    }

    private String skipped() {
        return TlsPolicy.skipped(List.of(endpoint.url())) + ": to use it, add http://" + endpoint + " to --endpoints";
    }

    private void run(PollSchedule schedule) {
        try (client) {
            for (long round = 0; ; round++) {
                polled = poll(round % ROUNDS_BETWEEN_DETAILS == 0 || !polled.answers());
                if (polled.contact() == Contact.REFUSES) {
                    Thread.sleep(PAUSE_AFTER_REFUSAL.toMillis());
                }
                schedule.awaitStart();
            }
        } catch (InterruptedException | CancellationException closed) {
            // The monitor has closed this poller.
        }
    }

    private PolledStatus poll(boolean withDetails) {
        if (clients.skips(endpoint)) {
            return polled.failed(Contact.SILENT, skipped());
        }
        // A member that does not answer may need a connection and a log-in first, so it gets the user's whole timeout.
        KvClient asking = polled.answers() ? client.withTimeout(TIMEOUT) : client;
        try {
            StatusResponse status = InterruptibleWait.await(asking.maintenance().status(endpoint));
            boolean knowsLinks = status.getLeader() == status.getHeader().getMemberId()
                    && !polled.setup().neighbours().isEmpty();
            Topology topology = withDetails || knowsLinks ? setup(asking, withDetails) : polled.setup();
            return new PolledStatus(
                    endpoint, Contact.ANSWERS, "", status, topology, withDetails ? load() : polled.load());
        } catch (ClientException failed) {
            metrics = null;
            return polled.failed(
                    contact(failed),
                    ErrorExplainer.isConnectionRefused(failed)
                            ? "connection refused"
                            : ErrorExplainer.failure(failed, true));
        }
    }

    private static Contact contact(ClientException failed) {
        if (ErrorExplainer.isAuthFailure(failed)) {
            return Contact.REFUSES;
        }
        return failed.reason().contains("etcdserver: no leader") ? Contact.LEADERLESS : Contact.SILENT;
    }

    /**
     * Reads the topology, and keeps the last known value wherever a request fails: an etcd has no sites, and its
     * learners list no members.
     */
    private Topology setup(KvClient asking, boolean withMembers) {
        Topology known = polled.setup();
        CompletableFuture<List<Member>> members = withMembers
                ? asking.cluster().members(Consistency.stale()).thenApply(MemberListResponse::getMembersList)
                : CompletableFuture.completedFuture(known.members());
        CompletableFuture<SiteStatus> site = asking.sites().status(endpoint);
        CompletableFuture<List<SharedPrefix>> shares = asking.shares().staleStatus();
        return new Topology(
                responseOf(members).orElse(known.members()),
                responseOf(site).orElse(known.site()),
                responseOf(shares).orElse(known.shares()));
    }

    private static <T> Optional<T> responseOf(CompletableFuture<T> call) {
        return InterruptibleWait.await(call.handle((response, failure) -> Optional.ofNullable(response)));
    }

    private MemberMetrics.Load load() {
        MemberMetrics earlier = metrics;
        metrics = clients.metrics().read(client.endpoints().get(0)).orElse(null);
        return metrics == null ? MemberMetrics.Load.UNKNOWN : metrics.since(earlier);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
