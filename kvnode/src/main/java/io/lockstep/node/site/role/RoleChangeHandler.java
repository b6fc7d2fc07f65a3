package io.lockstep.node.site.role;

import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.rules.CompetingLeaderRules;
import io.lockstep.node.site.rules.FollowRequestRules;
import io.lockstep.node.site.rules.PromotionRules;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import io.lockstep.node.site.rules.SiteLeaseFence;
import io.lockstep.node.site.rules.SiteProbeResult;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.rules.StandbyAuthRules;
import io.lockstep.node.site.rules.SuggestedCliCommands;
import io.lockstep.node.site.rules.SwitchoverRules;
import io.lockstep.node.site.source.CallFailureMessages;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.node.site.source.SiteStatusProbe;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.RegisterSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.timeline.SiteEndpoints;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Serves operators' requests to change this site's role. Each method asks the other site, lets the rules decide, and
 * returns the change to propose. If its future fails with a {@link KvException}, the role is unchanged.
 */
public class RoleChangeHandler {
    private static final Duration RESPONSE = Duration.ofSeconds(3);
    private static final SiteStatusRequest THOROUGH = SiteStatusRequest.newBuilder()
            .setLinearizable(true)
            .setLinkOfLeader(true)
            .build();

    private final LocalSiteContext self;
    private final RemoteSiteClients others;

    public RoleChangeHandler(LocalSiteContext self, RemoteSiteClients others) {
        this.self = self;
        this.others = others;
    }

    /** @param warn receives a warning for the operator, if there is one, before the future completes */
    public CompletableFuture<SetSite> follow(FollowSiteRequest request, Consumer<String> warn) {
        List<String> endpoints = request.getEndpointsList();
        return others.withClient(
                endpoints,
                client -> SiteStatusProbe.probe(client, endpoints, RESPONSE)
                        .thenCompose(new SourceProtectionProbe(self, client, Protection.getDefaultInstance())::complete)
                        .thenCompose(probe -> follow(request, client, probe, warn)));
    }

    private CompletableFuture<SetSite> follow(
            FollowSiteRequest given, SourceClient client, SiteProbeResult probe, Consumer<String> warn) {
        SiteState source = probe.site();
        if (source == null) {
            throw RemoteSiteDescriptions.refusal(RemoteSiteDescriptions.name(given.getEndpointsList())
                    + " can't be asked which site it is: " + probe.why());
        }
        SiteState here;
        boolean hasKeys;
        try (ReadView view = self.views().get()) {
            here = self.stateIn(view);
            hasKeys = hasKeys(view);
        }
        FollowSiteRequest request = StandbyAuthRules.protect(here, source, given, self.hasUsers());
        SetSite change = FollowRequestRules.follow(here, source, request, hasKeys);
        StandbyAuthRules.notice(here, source, request).ifPresent(warn);
        return StandbyAuthRules.willCopyUsers(here, request) && probe.serves()
                ? SourceUserCopier.requireAllowed(client).thenApply(allowed -> change)
                : CompletableFuture.completedFuture(change);
    }

    private static boolean hasKeys(ReadView view) {
        return !view.range(KeySampleComparison.firstKeys(1).build())
                .encodedKvs()
                .isEmpty();
    }

    public CompletableFuture<SetSite> yieldTo(Site named) {
        // Clients name all URLs that the successor's members advertise, including Unix sockets.
        List<String> callable = SourceClient.callable(named.getEndpointsList());
        Site successor = callable.isEmpty()
                ? named
                : named.toBuilder().clearEndpoints().addAllEndpoints(callable).build();
        SiteState before = self.state();
        if (!before.leads()) {
            Site source = before.record().getSource();
            return before.record().getRole() == SiteRecord.Role.FOLLOWS
                            && source.getClusterId() == successor.getClusterId()
                    ? CompletableFuture.completedFuture(SiteState.NO_CHANGE)
                    : RemoteSiteDescriptions.refused(
                            "this site does not lead: " + RemoteSiteDescriptions.name(source) + " does");
        }
        List<String> endpoints = successor.getEndpointsList();
        return others.withClient(
                endpoints,
                client -> client.status(THOROUGH, RESPONSE).handle((status, failure) -> {
                    if (failure != null && CallFailureMessages.reason(failure).equals(KvError.NO_LEADER.text())) {
                        throw new KvException.Failed(KvError.SITE_NOT_READY, "it has no leader at the moment");
                    }
                    if (failure != null) {
                        throw RemoteSiteDescriptions.refusal(
                                "this site could not follow " + RemoteSiteDescriptions.name(successor)
                                        + " after the switch: " + CallFailureMessages.reason(failure));
                    }
                    return yieldTo(successor, status);
                }));
    }

    private SetSite yieldTo(Site successor, SiteStatusResponse status) {
        SiteState here = self.state();
        SiteState other = RemoteSiteDescriptions.state(status, successor.getEndpointsList());
        boolean isMeant = other.clusterId() == successor.getClusterId() || successor.getClusterId() == 0;
        if (!isMeant && other.clusterId() != here.clusterId()) {
            throw RemoteSiteDescriptions.refusal(other.name() + " is not the site that is meant to take over");
        }
        if (!here.leads()) {
            throw new KvException.Failed(KvError.SITE_NOT_READY, "this site has just changed its role");
        }
        return SwitchoverRules.yieldTo(here, other, status.getLink().getProblem());
    }

    public SetSite decline(long yieldedEpoch) {
        return SwitchoverRules.decline(self.state(), yieldedEpoch);
    }

    public SetSite detach() {
        return PromotionRules.detach(self.state(), self.freshTimeline());
    }

    /** Asks a former source to forget this site. Returns a warning if that fails, and otherwise an empty string. */
    public CompletableFuture<String> leave(Site source) {
        Site here = self.state().site();
        RegisterSiteRequest request = RegisterSiteRequest.newBuilder()
                .setStandby(here.toBuilder().clearEndpoints())
                .build();
        return others.withClient(
                        SiteEndpoints.current(source),
                        client -> client.call(SitesGrpc.getRegisterMethod(), request, RESPONSE))
                .handle((done, failure) -> failure == null || SourceClient.codeOf(failure) == Status.Code.UNIMPLEMENTED
                        ? ""
                        : RemoteSiteDescriptions.name(source) + " was not notified ("
                                + CallFailureMessages.reason(failure)
                                + "); if it still lists this site as a standby, run "
                                + SuggestedCliCommands.forget(source, here));
    }

    public SetSite finishUpgrade() {
        return self.begin().toBuilder().setFeatureLevel(FeatureLevel.SUPPORTED).build();
    }

    /**
     * Registers a standby, or removes a site if it has no endpoints. If the caller leads and outranks this site, this
     * site stops leading instead.
     */
    public CompletableFuture<SetSite> register(RegisterSiteRequest request) {
        Site site = request.getStandby();
        try {
            site.getEndpointsList().forEach(SourceClient::address);
        } catch (IllegalArgumentException e) {
            throw RemoteSiteDescriptions.refusal(String.valueOf(e.getMessage()));
        }
        SiteState here = self.state();
        if (request.hasLeads()) {
            SiteState caller = new SiteState(site, 0, request.getLeads(), SiteFitness.getDefaultInstance(), false);
            return CompletableFuture.completedFuture(
                    CompetingLeaderRules.mustStepDown(here, caller)
                            ? CompetingLeaderRules.stepDown(here, caller)
                            : SiteState.NO_CHANGE);
        }
        if (here.record().getStandbysList().contains(site)) {
            return CompletableFuture.completedFuture(SiteState.NO_CHANGE);
        }
        SetSite change = here.change().setStandby(site).build();
        List<String> endpoints = site.getEndpointsList();
        if (self.setup().lease().isZero() || endpoints.isEmpty()) {
            return CompletableFuture.completedFuture(change);
        }
        return others.probe(endpoints, RESPONSE.dividedBy(2)).thenApply(probe -> {
            SiteLeaseFence.objection(here, probe).ifPresent(why -> {
                throw RemoteSiteDescriptions.refusal(why);
            });
            return change;
        });
    }

    /** Returns a line for the operator if this site is a standby that is less protected than its source. */
    public Optional<String> exposure() {
        return StandbyAuthRules.exposure(self.state());
    }

    /** @throws KvException.Rejected SITE_REFUSED if this site is a standby whose source's keys need auth */
    public void requireMayDisableAuth() {
        StandbyAuthRules.requireMayDisableAuth(self.state());
    }

    public SiteFitness fitness() {
        return self.state().fitness();
    }
}
