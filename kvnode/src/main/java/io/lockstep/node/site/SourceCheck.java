package io.lockstep.node.site;

import io.lockstep.node.apply.CommandResult;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.log.SetSite.ChangeCase;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the source's status once a second, on the leader of a standby. If the source leads, this site registers there.
 * If it has yielded to this site, the check completes the switch. If it has yielded to a third site, this site follows
 * that one.
 */
public final class SourceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SourceCheck.class);
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration ANSWER = Duration.ofSeconds(3);
    private static final long TAKE_OVER_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long FOLLOW_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final BooleanSupplier isLeader;
    private final ThisSite self;
    private final FollowedSite others;
    private final TakeOver takeOver;
    private final Introduction introduction;
    private final NextSource nextSource;
    /**
     * Why this site still has a source that has stopped leading; empty if all is well. Written by event loops, read by
     * any thread.
     */
    private volatile String problem = "";

    /** Whether a poll is in progress. Set by the clock thread, cleared by the thread that completes the poll. */
    private final AtomicBoolean asking = new AtomicBoolean();

    /** Only the clock thread uses this field. */
    private long askedNanos = System.nanoTime();

    public SourceCheck(BooleanSupplier isLeader, ThisSite self, FollowedSite others, TakeOver takeOver) {
        this.isLeader = isLeader;
        this.self = self;
        this.others = others;
        this.takeOver = takeOver;
        this.nextSource = new NextSource(self, others);
        this.introduction = new Introduction(
                self, "if this one is promoted while the other one is down, that one takes writes when it returns");
    }

    /** Called by the clock thread on each tick. */
    public void onTick(long nowNanos) {
        if (nowNanos - askedNanos < EVERY_NANOS || !asks() || !asking.compareAndSet(false, true)) {
            return;
        }
        askedNanos = nowNanos;
        others.client()
                .filter(source -> !source.isEtcd())
                .<CompletableFuture<?>>map(
                        source -> source.status(ANSWER).thenCompose(status -> act(source, OtherSite.of(status))))
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.debug("the source was not heard: {}", OtherSite.reason(failure));
                    }
                    asking.set(false);
                });
    }

    private boolean asks() {
        return others.record().getRole() == Role.FOLLOWS && isLeader.getAsBoolean();
    }

    /** Returns a line for the operator if the source has stopped leading, or an empty string if all is well. */
    public String problem() {
        return asks() ? problem : "";
    }

    /**
     * Returns why the source refused to register this site. Empty if it has not, or if this member does not poll it.
     */
    public String refusal() {
        return asks() ? introduction.refusal() : "";
    }

    private CompletableFuture<?> act(SourceClient source, OtherSite other) {
        SiteRecord site = others.record();
        if (other.hasYieldedTo(self.clusterId(), site.getEpoch())) {
            problem = "";
            return lead();
        }
        if (other.leads() || other.follows(self.clusterId())) {
            problem = "";
            return other.leads()
                    ? introduction.introduce(source, other.record())
                    : CompletableFuture.completedFuture(null);
        }
        return followNext(source, other.record());
    }

    private CompletableFuture<?> followNext(SourceClient source, SiteRecord there) {
        String next = OtherSite.name(there.getSource());
        return nextSource
                .after(source, there)
                .thenCompose(change -> {
                    LOG.info("the source has yielded to {}: this site follows that one from now on", next);
                    return propose(change, System.nanoTime() + FOLLOW_NANOS);
                })
                .<Object>thenApply(done -> done)
                .exceptionally(failure -> {
                    LOG.debug("this site stays where it is: {}", OtherSite.reason(failure));
                    problem = NextSource.problem(there.getSource(), failure);
                    return null;
                });
    }

    private CompletableFuture<CommandResult> propose(SetSite change, long deadlineNanos) {
        return self.log().propose(Command.newBuilder().setByCluster(true).setSetSite(change), deadlineNanos);
    }

    private CompletableFuture<?> lead() {
        long deadlineNanos = System.nanoTime() + TAKE_OVER_NANOS;
        return takeOver.prepare(deadlineNanos).thenCompose(change -> {
            if (change.getChangeCase() == ChangeCase.CHANGE_NOT_SET) {
                return CompletableFuture.<CommandResult>completedFuture(null);
            }
            LOG.info("the source has yielded, and everything is here: this site leads from now on");
            return propose(change, deadlineNanos);
        });
    }
}
