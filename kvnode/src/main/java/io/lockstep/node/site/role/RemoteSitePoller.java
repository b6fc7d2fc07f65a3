package io.lockstep.node.site.role;

import io.lockstep.node.site.rules.CompetingLeaderRules;
import io.lockstep.node.site.rules.CompetingLeaderRules.Verdict;
import io.lockstep.node.site.rules.OperatorAdvice;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import io.lockstep.node.site.rules.SiteLeaseFence;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.source.CallFailureMessages;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.timeline.SiteEndpoints;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls one other site on behalf of this leading site, and acts on the verdict of {@link CompetingLeaderRules}. */
final class RemoteSitePoller implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteSitePoller.class);

    /** How long this member's first write waits for the other site to answer. */
    private static final Duration RESPONSE = Duration.ofSeconds(2);

    /** The minimum time between two polls of the other site, however many calls wait for its confirmation. */
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LocalSiteContext self;
    private final SiteLeaseFence fence;
    private final Site listed;
    private final SourceClient client;

    /** This field and the next are guarded by the lock of {@link SiteLeadershipGuard}. */
    private @Nullable CompletableFuture<?> asking;

    private long askedNanos;

    /**
     * The result of the newest poll.
     *
     * @param problem a line for the operator; empty if all is well
     */
    record PollResult(boolean leadsToo, String problem) {
        static final PollResult NOTHING = new PollResult(false, "");
    }

    /** Written by event loops, read by any thread. */
    private volatile PollResult pollResult = PollResult.NOTHING;

    RemoteSitePoller(LocalSiteContext self, SiteLeaseFence fence, Site listed, SourceClient client) {
        this.self = self;
        this.fence = fence;
        this.listed = listed;
        this.client = client;
    }

    /** Polls the site, or joins the poll that is in flight. The future never fails. */
    CompletableFuture<?> ask(long nowNanos) {
        if (asking == null || (asking.isDone() && nowNanos - askedNanos >= MIN_PAUSE_NANOS)) {
            askedNanos = nowNanos;
            // Ask for a linearizable read only if the response counts as a confirmation for the site lease. A stale
            // read
            // works even if the other site has lost its majority, and still shows which site leads.
            SiteStatusRequest request =
                    SiteStatusRequest.newBuilder().setLinearizable(fence.isOn()).build();
            asking = client.status(request, RESPONSE)
                    .thenCompose(status ->
                            onResponse(RemoteSiteDescriptions.state(status, SiteEndpoints.current(listed)), nowNanos))
                    .exceptionally(failure -> {
                        LOG.debug(
                                "{} did not answer: {}",
                                RemoteSiteDescriptions.name(listed),
                                CallFailureMessages.reason(failure));
                        pollResult = PollResult.NOTHING;
                        return null;
                    });
        }
        return asking;
    }

    private CompletableFuture<?> onResponse(SiteState other, long questionNanos) {
        SiteState here = self.state();
        fence.onResponse(here, other, questionNanos);
        Verdict verdict = CompetingLeaderRules.verdict(here, listed, other);
        if (verdict != Verdict.STOP_IT) {
            pollResult = seen(verdict, here, other);
        }
        return switch (verdict) {
            case NONE, REPORT -> CompletableFuture.completedFuture(null);
            case FORGET -> self.propose(CompetingLeaderRules.forget(here, listed));
            case GIVE_WAY -> {
                LOG.warn("{} shows that another site has taken over: this site accepts no more writes", other.name());
                yield self.propose(CompetingLeaderRules.stepDown(here, other));
            }
            case STOP_IT -> stop(here, other);
        };
    }

    private PollResult seen(Verdict verdict, SiteState here, SiteState other) {
        if (verdict == Verdict.REPORT) {
            return new PollResult(true, OperatorAdvice.ofCompetingLeader(here, listed, other, ""));
        }
        if (verdict == Verdict.NONE && CompetingLeaderRules.wasRolledBack(here, other)) {
            return new PollResult(false, OperatorAdvice.ofRollback(here, other));
        }
        boolean strays = verdict == Verdict.NONE
                && !other.leads()
                && !other.follows(here)
                && here.record().getStandbysList().contains(listed);
        return strays ? new PollResult(false, OperatorAdvice.ofStrayStandby(here, listed, other)) : PollResult.NOTHING;
    }

    private CompletableFuture<?> stop(SiteState here, SiteState other) {
        RegisterSiteRequest demand = RegisterSiteRequest.newBuilder()
                .setStandby(here.site())
                .setLeads(here.record())
                .build();
        return client.call(SitesGrpc.getRegisterMethod(), demand, RESPONSE).handle((response, failure) -> {
            boolean hasStopped = response != null && response.getRecord().getRole() != SiteRecord.Role.LEADS;
            String refusal = failure == null ? "" : CallFailureMessages.reason(failure);
            pollResult = hasStopped
                    ? PollResult.NOTHING
                    : new PollResult(true, OperatorAdvice.ofCompetingLeader(here, listed, other, refusal));
            return null;
        });
    }

    PollResult pollResult() {
        return pollResult;
    }

    @Override
    public void close() {
        client.close();
    }
}
