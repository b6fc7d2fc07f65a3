package io.lockstep.node.site.role;

import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.serve.propose.AccessChangeLog;
import io.lockstep.node.serve.propose.CommandProposer;
import io.lockstep.node.site.rules.RemoteSiteDescriptions;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.apply.MembershipQuorumChecks;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Gives the classes that decide this site's role access to its state and log. Any thread may use it.
 *
 * @param views supplies the newest view, which the caller closes
 * @param timers supplies executors for delayed tasks, which must not block
 */
public record LocalSiteContext(
        LocalSiteContext.Setup setup,
        Supplier<ReadView> views,
        CommandProposer log,
        Supplier<ScheduledExecutorService> timers) {
    /** An unfinished copy is undone this many changes at a time, so that other commands can run in between. */
    private static final int UNDONE_AT_ONCE = 10_000;

    private static final long PROPOSAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * @param lease the setting {@code site-lease}; zero if it is off
     * @param bootstrapRevision the revision at which this member bootstrapped its cluster; 0 if that is not known
     */
    public record Setup(
            long clusterId,
            Duration lease,
            long bootstrapRevision,
            Supplier<ClusterFeatureLevel> level,
            MaintenanceClock clock,
            StandbyCapacity capacity,
            Security security) {}

    /**
     * @param requiresCertificates whether this member admits other machines only with a client certificate
     * @param presentsCertificate whether the setting {@code site-cert} is given
     * @param allowsOpen the setting {@code site-allow-open}
     */
    public record Security(boolean requiresCertificates, boolean presentsCertificate, boolean allowsOpen) {}

    SiteState state() {
        try (ReadView view = views.get()) {
            return stateIn(view);
        }
    }

    SiteState stateIn(ReadView view) {
        Site site = Site.newBuilder()
                .setClusterId(setup.clusterId())
                .addAllEndpoints(SourceClient.callable(MembershipQuorumChecks.staying(view.members())
                        .map(MemberRecord::getClientUrlsList)
                        .flatMap(List::stream)
                        .toList()))
                .build();
        SiteFitness fitness = SiteFitness.newBuilder()
                .setAuthEnabled(view.permissions().enabled())
                .setAlarm(
                        view.alarms().isEmpty()
                                ? ""
                                : view.alarms().get(0).getAlarm().name())
                .setLeaseMillis(setup.lease().toMillis())
                .setSharedPrefixes((int) view.shares().stream()
                        .filter(share -> !share.hasInheritance()
                                || share.getInheritance().getWhole())
                        .count())
                // A member that has yet to apply its leader's first entry must not look too old.
                .setFeatureLevel(
                        Math.max(FeatureLevel.FLOOR, setup.level().get().inUse()))
                .setLeases(setup.capacity().leases().getAsInt())
                .setMaxLeases(setup.capacity().maxLeasesOfSwitch())
                .setProtection(protectionIn(view))
                .build();
        return new SiteState(site, view.revision(), view.site(), fitness, false);
    }

    /** Returns how this member keeps strangers from its keys. */
    public Protection protection() {
        try (ReadView view = views.get()) {
            return protectionIn(view);
        }
    }

    private Protection protectionIn(ReadView view) {
        return Protection.newBuilder()
                .setUsers(view.permissions().enabled())
                .setCertificates(setup.security().requiresCertificates())
                .setAllowsOpen(setup.security().allowsOpen())
                .build();
    }

    /** Whether this site has users or roles, which a copy of another site's would replace. */
    boolean hasUsers() {
        try (ReadView view = views.get()) {
            return !view.permissions().userNames().isEmpty()
                    || !view.permissions().roleNames().isEmpty();
        }
    }

    /** Returns a new timeline with a random id and the current time. */
    Timeline freshTimeline() {
        return Timeline.newBuilder()
                .setId(RANDOM.nextLong() | 1) // never 0, which means "no timeline"
                .setStartedMillis(setup.clock().wallMillis())
                .build();
    }

    /**
     * Returns the change that starts a leading site's first timeline, or gives an id to a timeline without one.
     */
    SetSite begin() {
        return state().change()
                .setBegin(freshTimeline().toBuilder().setParentRevision(setup.bootstrapRevision()))
                .build();
    }

    /** Proposes a change on the cluster's own behalf, without a user. The future fails if the change is rejected. */
    CompletableFuture<?> propose(SetSite change) {
        return change.equals(SiteState.NO_CHANGE)
                ? CompletableFuture.completedFuture(null)
                : propose(Command.newBuilder().setSetSite(change));
    }

    CompletableFuture<?> propose(Command.Builder command) {
        return AccessChangeLog.byCluster(
                        command, () -> log.propose(command.setByCluster(true), System.nanoTime() + PROPOSAL_NANOS))
                .thenAccept(CommandResult::requireAccepted);
    }

    /** Rolls back an incomplete copy, if there is one. If the future fails, the copy may be partly undone. */
    CompletableFuture<?> undoCopy(SiteRecord site, long deadlineNanos) {
        if (site.getCopiedRevision() == 0) {
            return CompletableFuture.completedFuture(null);
        }
        if (deadlineNanos - System.nanoTime() < 0) {
            return CompletableFuture.failedFuture(new KvException.Failed(
                    KvError.SITE_NOT_READY, "the incomplete copy is being undone: repeat the request to continue"));
        }
        Place undo = Place.newBuilder()
                .setEpoch(site.getEpoch())
                .setCopiedRevision(site.getCopiedRevision())
                .setUndoChanges(UNDONE_AT_ONCE)
                .build();
        return log.propose(Command.newBuilder().setByCluster(true).setPlace(undo), deadlineNanos)
                .thenCompose(done -> done.response() instanceof SiteRecord after
                        ? undoCopy(after, deadlineNanos)
                        : RemoteSiteDescriptions.refused("this site has changed meanwhile: repeat the request"));
    }

    /** Tries again after a short pause, or fails with SITE_NOT_READY if the deadline would pass. */
    <T> CompletableFuture<T> retryLater(long deadlineNanos, String missing, Supplier<CompletableFuture<T>> next) {
        long pauseMillis = 20;
        if (deadlineNanos - System.nanoTime() < TimeUnit.MILLISECONDS.toNanos(pauseMillis)) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.SITE_NOT_READY, missing));
        }
        return CompletableFuture.supplyAsync(next, after(pauseMillis)).thenCompose(Function.identity());
    }

    /** Returns an executor that runs each task after the given delay. */
    Executor after(long millis) {
        return task -> timers.get().schedule(task, millis, TimeUnit.MILLISECONDS);
    }
}
