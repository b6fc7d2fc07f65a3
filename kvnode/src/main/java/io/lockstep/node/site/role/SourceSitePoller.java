package io.lockstep.node.site.role;

import io.lockstep.node.site.follow.SourceFollower;
import io.lockstep.node.site.rules.NextSourceSelector;
import io.lockstep.node.site.rules.OperatorAdvice;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import io.lockstep.node.site.rules.SiteProbeResult;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.rules.SourceHistoryRules;
import io.lockstep.node.site.rules.SourceHistoryRules.Step;
import io.lockstep.node.site.rules.StandbyAuthRules;
import io.lockstep.node.site.source.CallFailureMessages;
import io.lockstep.node.site.source.EndpointDiscovery;
import io.lockstep.node.site.source.RemoteSiteClients;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.site.source.StandbyRegistration;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the source once a second, on the leader of a standby. If the source leads, this site records the source's
 * timelines, epoch and addresses, and registers there. If the source has yielded to this site in a planned switch, the poller
 * completes the switch. If a third site leads, this site follows that one. The poller also completes a promotion once
 * the source's site lease has expired.
 *
 * <p>Every member of a superseded site polls as well, only to advise the operator.
 */
public final class SourceSitePoller {
    private static final Logger LOG = LoggerFactory.getLogger(SourceSitePoller.class);
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration RESPONSE = Duration.ofSeconds(3);
    private static final long TAKE_OVER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final BooleanSupplier isLeader;
    private final LocalSiteContext self;
    private final RemoteSiteClients others;
    private final SourceUserCopier users;
    private final SourceFollower follower;
    private final PlannedSwitchover switchover;
    private final StandbyPromotion promotion;

    /** Only the poll in progress uses it. */
    private final EndpointDiscovery discovery;

    /**
     * The result of the newest poll.
     *
     * @param lasts whether the previous poll found a problem too. A single poll proves little, because every switch
     *     looks like a problem for a moment
     */
    private record PollResult(OperatorAdvice advice, boolean lasts) {}

    /** This field and the next two are written by event loops, and read by any thread. */
    private volatile @Nullable PollResult pollResult;

    private volatile String usersProblem = "";
    private volatile boolean hasLoggedExposure;

    /** Whether a poll is in progress. Set by the clock thread, cleared by the thread that completes the poll. */
    private final AtomicBoolean asking = new AtomicBoolean();
    /** Only the clock thread uses this field. */
    private long askedNanos = System.nanoTime();

    public SourceSitePoller(
            BooleanSupplier isLeader,
            LocalSiteContext self,
            RemoteSiteClients others,
            SourceUserCopier users,
            SourceFollower follower) {
        this.isLeader = isLeader;
        this.self = self;
        this.others = others;
        this.users = users;
        this.follower = follower;
        this.switchover = new PlannedSwitchover(self, others, users);
        this.promotion = new StandbyPromotion(self, others, switchover);
        this.discovery = others.newDiscovery();
    }

    public PlannedSwitchover switchover() {
        return switchover;
    }

    public StandbyPromotion promotion() {
        return promotion;
    }

    /** Called by the clock thread on each tick. */
    public void onTick(long nowNanos) {
        if (nowNanos - askedNanos < EVERY_NANOS || !asks() || !asking.compareAndSet(false, true)) {
            return;
        }
        askedNanos = nowNanos;
        CompletableFuture.completedFuture(null)
                .thenCompose(start -> poll(self.state()))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.debug("polling the source has failed: {}", CallFailureMessages.reason(failure));
                    }
                    asking.set(false);
                });
    }

    private boolean asks() {
        Role role = others.record().getRole();
        return role == Role.SUPERSEDED || (role == Role.FOLLOWS && isLeader.getAsBoolean());
    }

    private CompletableFuture<?> poll(SiteState here) {
        if (others.hasWaitedForLease()) {
            return promotion
                    .prepare(true, 0, System.nanoTime() + TAKE_OVER_NANOS)
                    .thenCompose(self::propose);
        }
        return others.probeSource(here.record(), RESPONSE)
                .thenCompose(probe -> withProtection(probe, here))
                .thenCompose(probe -> others.probeAll(NextSourceSelector.candidates(here, probe), RESPONSE)
                        .thenApply(rest -> new OperatorAdvice(
                                here, probe, rest, follower.status().getNewestRevision())))
                .thenCompose(advice -> {
                    PollResult before = current();
                    pollResult = new PollResult(
                            advice,
                            before != null && !before.advice().problem("").isEmpty());
                    if (mayBeStranger(here, advice.sourceProbe())) {
                        others.client().ifPresent(SourceClient::tryNextEndpoint);
                    }
                    return act(advice)
                            .whenComplete((done, failure) -> checkAuth(advice.sourceProbe()))
                            .thenApply(done -> null);
                });
    }

    private CompletableFuture<SiteProbeResult> withProtection(SiteProbeResult probe, SiteState here) {
        Protection known = here.record().getSource().getProtection();
        return others.client()
                .map(client -> new SourceProtectionProbe(self, client, known).complete(probe))
                .orElseGet(() -> CompletableFuture.completedFuture(probe));
    }

    /** Whether another cluster may have responded. One that refuses this site's credentials does not show its id. */
    private static boolean mayBeStranger(SiteState here, SiteProbeResult probe) {
        SiteState source = probe.site();
        return source == null
                ? probe.reach() == SiteProbeResult.Reachability.REFUSES
                : source.clusterId() != here.record().getSource().getClusterId()
                        && SourceHistoryRules.check(here, source, probe.serves()) instanceof Step.Refuse;
    }

    /** A watch may continue when the source enables auth, so this site must end it unless it has the users. */
    private void checkAuth(SiteProbeResult probe) {
        SiteState here = self.state();
        SiteState source = probe.site();
        Optional<String> hold = StandbyAuthRules.hold(here);
        if (StandbyAuthRules.stopsFor(here, probe)) {
            follower.interrupt(probe.failure());
        } else if (StandbyAuthRules.needsUsersFirst(here)) {
            if (source != null && source.leads() && source.fitness().getAuthEnabled() && !usersProblem.isEmpty()) {
                follower.interrupt(usersProblem);
            }
        } else {
            hold.ifPresent(follower::interrupt);
        }
        // Replication logs the same line when it stops.
        Optional<String> exposure = StandbyAuthRules.exposure(here).filter(line -> hold.isEmpty());
        if (!hasLoggedExposure) {
            exposure.ifPresent(LOG::warn);
        }
        hasLoggedExposure = exposure.isPresent();
    }

    private CompletableFuture<?> act(OperatorAdvice seen) {
        SiteState here = seen.local();
        SiteState source = seen.sourceProbe().site();
        Optional<SiteState> leader = seen.leader();
        if (leader.isPresent()) {
            return propose(
                    NextSourceSelector.follow(here, seen.sourceProbe(), leader.get()),
                    "this site follows " + leader.get().name() + ", which leads now");
        }
        if (source == null || here.record().getRole() != Role.FOLLOWS) {
            return self.propose(
                    StandbyAuthRules.learnFromRefusal(here, seen.sourceProbe()).orElse(SiteState.NO_CHANGE));
        }
        if (source.hasYieldedTo(here)) {
            return switchover
                    .prepare(System.nanoTime() + TAKE_OVER_NANOS)
                    .thenCompose(change -> propose(change, "the source has yielded: this site leads from now on"));
        }
        return others.client()
                .<CompletableFuture<?>>map(client ->
                        keepUp(client, here, source, seen.sourceProbe().serves()))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<?> keepUp(SourceClient client, SiteState here, SiteState source, boolean serves) {
        Step step = SourceHistoryRules.check(here, source, serves);
        if (!step.change().equals(SiteState.NO_CHANGE)) {
            return follower.verify(client);
        }
        if (!(step instanceof Step.Proceed) || source.tooOld().isPresent()) {
            return CompletableFuture.completedFuture(null);
        }
        List<String> endpoints = discovery.refresh(client, here.record().getSource());
        SetSite change = SourceHistoryRules.relocated(here, source, endpoints);
        if (!change.equals(SiteState.NO_CHANGE)) {
            return propose(change, "the source is now reached at " + RemoteSiteDescriptions.name(endpoints));
        }
        if (!StandbyRegistration.isPossibleAt(source)) {
            return CompletableFuture.completedFuture(null);
        }
        return others.registration()
                .register(here.site(), client, source.record())
                .thenCompose(registered -> users.copy(client))
                .thenCompose(problem -> {
                    usersProblem = problem;
                    boolean lacksUsers = !problem.isEmpty() && StandbyAuthRules.needsUsersFirst(here);
                    return lacksUsers || StandbyAuthRules.hold(self.state()).isPresent()
                            ? CompletableFuture.completedFuture(null)
                            : new SourceShareCopier(self, client).step();
                });
    }

    private CompletableFuture<?> propose(SetSite change, String news) {
        return change.equals(SiteState.NO_CHANGE)
                ? CompletableFuture.completedFuture(null)
                : self.propose(change).thenRun(() -> LOG.info("{}", news));
    }

    /** Returns what the newest poll has found, unless this site's role or source has changed since. */
    private @Nullable PollResult current() {
        PollResult last = pollResult;
        if (last == null || !asks()) {
            return null;
        }
        SiteRecord then = last.advice().local().record();
        SiteRecord now = others.record();
        boolean isSame = now.getRole() == then.getRole()
                && now.getEpoch() == then.getEpoch()
                && now.getCopyFirst() == then.getCopyFirst()
                && now.getSource().equals(then.getSource());
        return isSame ? last : null;
    }

    /**
     * Returns a line for the operator of a site that does not lead, or an empty string if all is well.
     *
     * @param stalled why no changes arrive, as far as replication has noticed
     */
    public String problem(String stalled) {
        PollResult last = current();
        if (last == null) {
            return stalled;
        }
        boolean isCertain =
                last.lasts() || !stalled.isEmpty() || others.record().getRole() == Role.SUPERSEDED;
        String problem = isCertain ? last.advice().problem(stalled) : "";
        return problem.isEmpty() && others.record().getCopiesUsers() ? usersProblem : problem;
    }

    /** Whether the newest poll has found a source that lacks this site's history. */
    public boolean refusesSource() {
        PollResult last = current();
        return last != null && last.advice().refusesSource();
    }

    /** Returns what the operator should know before the next switch or promotion. */
    public List<String> warnings() {
        PollResult last = current();
        return OperatorAdvice.warnings(
                self.state(), last == null ? null : last.advice().sourceProbe().site());
    }

    /**
     * Returns why the source refused to register this site. Empty if the source has not refused, or if this member does
     * not poll the source.
     */
    public String refusal() {
        return asks() ? others.registration().refusal() : "";
    }
}
