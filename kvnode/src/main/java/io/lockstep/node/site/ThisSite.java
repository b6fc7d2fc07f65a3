package io.lockstep.node.site;

import io.lockstep.node.apply.CommandResult;
import io.lockstep.node.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Gives the classes that decide this site's role access to its state and log. Any thread may use it.
 *
 * @param views supplies the newest view, which the caller closes
 * @param timers supplies executors for delayed tasks, which must not block
 */
public record ThisSite(
        long clusterId, Supplier<ReadView> views, Proposing log, Supplier<ScheduledExecutorService> timers) {
    /** Proposes a command. The future completes once this node has applied it. */
    @FunctionalInterface
    public interface Proposing {
        CompletableFuture<CommandResult> propose(Command.Builder command, long deadlineNanos);
    }

    /** The result that tells the caller that there is no change to propose. */
    static final SetSite NO_CHANGE = SetSite.getDefaultInstance();

    SiteRecord record() {
        try (ReadView view = views.get()) {
            return view.site();
        }
    }

    long revision() {
        try (ReadView view = views.get()) {
            return view.revision();
        }
    }

    /** Starts a change that is rejected if the site's epoch has changed since the given record. */
    static SetSite.Builder changeOf(SiteRecord known) {
        return SetSite.newBuilder().setKnownEpoch(known.getEpoch());
    }

    /**
     * Returns the change that registers a standby, or removes it if it has no endpoints.
     *
     * @throws io.lockstep.node.error.KvException.Rejected SITE_REFUSED if an endpoint is invalid
     */
    public SetSite withStandby(Site standby) {
        try {
            standby.getEndpointsList().forEach(SourceClient::address);
        } catch (IllegalArgumentException e) {
            throw OtherSite.refusal(String.valueOf(e.getMessage()));
        }
        SiteRecord site = record();
        return site.getStandbysList().contains(standby)
                ? NO_CHANGE
                : changeOf(site).setStandby(standby).build();
    }

    /** Returns an executor that runs each task after the given delay. */
    Executor after(long millis) {
        return task -> timers.get().schedule(task, millis, TimeUnit.MILLISECONDS);
    }
}
