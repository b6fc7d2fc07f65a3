package io.lockstep.node.site.role;

import io.lockstep.node.site.rules.Advice;
import io.lockstep.node.site.rules.Fence;
import io.lockstep.node.site.rules.OtherSite;
import io.lockstep.node.site.rules.Rivals;
import io.lockstep.node.site.rules.Rivals.Verdict;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.source.CallFailure;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SitesGrpc;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls one other site on behalf of this leading site, and acts on the verdict of {@link Rivals}. */
final class PeerSite implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSite.class);

    /** How long this member's first write waits for the other site to answer. */
    private static final Duration ANSWER = Duration.ofSeconds(2);

    /** The minimum time between two polls of the other site, however many calls wait for its confirmation. */
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ThisSite self;
    private final Fence fence;
    private final Site listed;
    private final SourceClient client;

    /** This field and the next are guarded by the lock of {@link LeadCheck}. */
    private @Nullable CompletableFuture<?> asking;

    private long askedNanos;

    /**
     * The result of the newest poll.
     *
     * @param problem a line for the operator; empty if all is well
     */
    record Seen(boolean leadsToo, String problem) {
        static final Seen NOTHING = new Seen(false, "");
    }

    /** Written by event loops, read by any thread. */
    private volatile Seen seen = Seen.NOTHING;

    PeerSite(ThisSite self, Fence fence, Site listed, SourceClient client) {
        this.self = self;
        this.fence = fence;
        this.listed = listed;
        this.client = client;
    }

    /** Polls the site, or joins the poll that is in flight. The future never fails. */
    CompletableFuture<?> ask(long nowNanos) {
        if (asking == null || (asking.isDone() && nowNanos - askedNanos >= MIN_PAUSE_NANOS)) {
            askedNanos = nowNanos;
            // Ask for a linearizable read only if the answer counts as a confirmation for the site lease. A stale read
            // works even if the other site has lost its majority, and still shows which site leads.
            SiteStatusRequest request =
                    SiteStatusRequest.newBuilder().setLinearizable(fence.isOn()).build();
            asking = client.status(request, ANSWER)
                    .thenCompose(status -> onAnswer(OtherSite.state(status, listed.getEndpointsList()), nowNanos))
                    .exceptionally(failure -> {
                        LOG.debug("{} did not answer: {}", OtherSite.name(listed), CallFailure.reason(failure));
                        seen = Seen.NOTHING;
                        return null;
                    });
        }
        return asking;
    }

    private CompletableFuture<?> onAnswer(SiteState other, long questionNanos) {
        SiteState here = self.state();
        fence.onAnswer(here, other, questionNanos);
        Verdict verdict = Rivals.verdict(here, listed, other);
        if (verdict != Verdict.STOP_IT) {
            seen = seen(verdict, here, other);
        }
        return switch (verdict) {
            case NONE, REPORT -> CompletableFuture.completedFuture(null);
            case FORGET -> self.propose(Rivals.forget(here, listed));
            case GIVE_WAY -> {
                LOG.warn("{} shows that another site has taken over: this site accepts no more writes", other.name());
                yield self.propose(Rivals.giveWay(here, other));
            }
            case STOP_IT -> stop(here, other);
        };
    }

    private Seen seen(Verdict verdict, SiteState here, SiteState other) {
        if (verdict == Verdict.REPORT) {
            return new Seen(true, Advice.ofRival(here, listed, other, ""));
        }
        if (verdict == Verdict.NONE && Rivals.wasSetBack(here, other)) {
            return new Seen(false, Advice.ofSetBack(here, other));
        }
        boolean strays = verdict == Verdict.NONE
                && !other.leads()
                && !other.follows(here)
                && here.record().getStandbysList().contains(listed);
        return strays ? new Seen(false, Advice.ofStrayStandby(here, listed, other)) : Seen.NOTHING;
    }

    private CompletableFuture<?> stop(SiteState here, SiteState other) {
        RegisterSiteRequest demand = RegisterSiteRequest.newBuilder()
                .setStandby(here.site())
                .setLeads(here.record())
                .build();
        return client.call(SitesGrpc.getRegisterMethod(), demand, ANSWER).handle((answer, failure) -> {
            boolean hasStopped = answer != null && answer.getRecord().getRole() != SiteRecord.Role.LEADS;
            String refusal = failure == null ? "" : CallFailure.reason(failure);
            seen = hasStopped ? Seen.NOTHING : new Seen(true, Advice.ofRival(here, listed, other, refusal));
            return null;
        });
    }

    Seen seen() {
        return seen;
    }

    @Override
    public void close() {
        client.close();
    }
}
