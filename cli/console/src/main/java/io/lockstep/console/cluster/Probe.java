package io.lockstep.console.cluster;

import io.lockstep.api.Member;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.StatusResponse;
import io.lockstep.cli.command.Explain;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.input.Words;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SiteStatus;
import io.lockstep.console.cluster.Sighting.Contact;
import io.lockstep.console.cluster.Sighting.Setup;
import io.lockstep.node.base.loops.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Polls one endpoint for its status in every round. None of its requests needs a majority. */
final class Probe implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The member list and the metrics cost a member much more than its status, so they are read only this often. */
    private static final int ROUNDS_BETWEEN_DETAILS = 5;

    /** A refused log-in costs the member a password hash, so it is rarely repeated. */
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(15);

    private static final String UNENCRYPTED =
            "the console does not send your password to an address without TLS, unless --endpoints names one";

    private final Endpoint endpoint;
    private final Access access;
    private final KvClient client;
    private final Thread thread;

    /** Written by the probe's thread, read by the monitor's. */
    private volatile Sighting sighting;

    private @Nullable Counters counters;

    Probe(Endpoint endpoint, Access access, Rounds rounds) {
        this.endpoint = endpoint;
        this.access = access;
        this.client = access.open(endpoint);
        this.sighting = Sighting.pending(endpoint);
        this.thread = DaemonThreads.newThread(() -> run(rounds), "console-probe-" + endpoint);
        thread.start();
    }

    Sighting sighting() {
        return sighting;
    }

    Target target(String name) {
        if (access.exposesPassword(endpoint)) {
            throw new CommandFailed(UNENCRYPTED);
        }
        return new Target(name, client, " --endpoints " + Words.escape(Survey.address(endpoint)) + access.options());
    }

    private void run(Rounds rounds) {
        try (client) {
            for (long round = 0; ; round++) {
                sighting = look(round % ROUNDS_BETWEEN_DETAILS == 0 || !sighting.answers());
                if (sighting.contact() == Contact.REFUSES) {
                    Thread.sleep(PAUSE_AFTER_REFUSAL.toMillis());
                }
                rounds.awaitStart();
            }
        } catch (InterruptedException | CancellationException closed) {
            // The monitor has closed this poller.
        }
    }

    private Sighting look(boolean withDetails) {
        if (access.exposesPassword(endpoint)) {
            return sighting.failed(Contact.SILENT, UNENCRYPTED);
        }
        // A member that does not answer may need a connection and a log-in first, so it gets the user's whole timeout.
        KvClient asking = sighting.answers() ? client.withTimeout(TIMEOUT) : client;
        try {
            StatusResponse status = Waiting.on(asking.maintenance().status(endpoint));
            boolean knowsLinks = status.getLeader() == status.getHeader().getMemberId()
                    && !sighting.setup().neighbours().isEmpty();
            Setup setup = withDetails || knowsLinks ? setup(asking, withDetails) : sighting.setup();
            return new Sighting(endpoint, Contact.ANSWERS, "", status, setup, withDetails ? load() : sighting.load());
        } catch (ClientException failed) {
            counters = null;
            return sighting.failed(
                    contact(failed),
                    failed.reason().contains("Connection refused")
                            ? "connection refused"
                            : Explain.failure(failed, true));
        }
    }

    private static Contact contact(ClientException failed) {
        if (Explain.isRefusedCaller(failed)) {
            return Contact.REFUSES;
        }
        return failed.reason().contains("etcdserver: no leader") ? Contact.LEADERLESS : Contact.SILENT;
    }

    /** Keeps what is known for each request that fails: an etcd has no sites, and its learners list no members. */
    private Setup setup(KvClient asking, boolean withMembers) {
        Setup known = sighting.setup();
        CompletableFuture<List<Member>> members = withMembers
                ? asking.cluster().members(Consistency.stale()).thenApply(MemberListResponse::getMembersList)
                : CompletableFuture.completedFuture(known.members());
        CompletableFuture<SiteStatus> site = asking.sites().status(endpoint);
        CompletableFuture<List<SharedPrefix>> shares = asking.shares().staleStatus();
        return new Setup(
                answer(members).orElse(known.members()),
                answer(site).orElse(known.site()),
                answer(shares).orElse(known.shares()));
    }

    private static <T> Optional<T> answer(CompletableFuture<T> call) {
        return Waiting.on(call.handle((answer, failure) -> Optional.ofNullable(answer)));
    }

    private Counters.Load load() {
        Counters earlier = counters;
        counters = access.metrics().read(endpoint).orElse(null);
        return counters == null ? Counters.Load.UNKNOWN : counters.since(earlier);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
