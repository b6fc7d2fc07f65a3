package io.lockstep.node.site.role;

import io.lockstep.node.site.follow.SourceFollower;
import io.lockstep.node.site.rules.Advice;
import io.lockstep.node.site.rules.NextSource;
import io.lockstep.node.site.rules.SiteState;
import io.lockstep.node.site.rules.SourceRules;
import io.lockstep.node.site.rules.SourceRules.Step;
import io.lockstep.node.site.source.CallFailure;
import io.lockstep.node.site.source.FollowedSite;
import io.lockstep.node.site.source.Introduction;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.log.SetSite;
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
 * timelines and epoch, and registers there. If the source has yielded to this site in a planned switch, the check
 * completes the switch. If a third site leads, this site follows that one. The check also completes a promotion once
 * the source's site lease has expired.
 *
 * <p>Every member of a superseded site polls as well, only to advise the operator.
 */
public final class SourceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SourceCheck.class);
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration ANSWER = Duration.ofSeconds(3);
    private static final long TAKE_OVER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final BooleanSupplier isLeader;
    private final ThisSite self;
    private final FollowedSite others;
    private final SourceFollower follower;
    private final TakeOver takeOver;
    private final Promotion promotion;

    /**
     * The result of the newest poll.
     *
     * @param lasts whether the previous poll found a problem too. A single poll proves little, because every switch
     *     looks like a problem for a moment
     */
    private record Found(Advice advice, boolean lasts) {}

    /** This field and the next are written by event loops, and read by any thread. */
    private volatile @Nullable Found found;

    private volatile String usersProblem = "";

    /** Whether a poll is in progress. Set by the clock thread, cleared by the thread that completes the poll. */
    private final AtomicBoolean asking = new AtomicBoolean();
    /** Only the clock thread uses this field. */
    private long askedNanos = System.nanoTime();

    public SourceCheck(BooleanSupplier isLeader, ThisSite self, FollowedSite others, SourceFollower follower) {
        this.isLeader = isLeader;
        this.self = self;
        this.others = others;
        this.follower = follower;
        this.takeOver = new TakeOver(self, others);
        this.promotion = new Promotion(self, others, takeOver);
    }

    public TakeOver takeOver() {
        return takeOver;
    }

    public Promotion promotion() {
        return promotion;
    }

    /** Called by the clock thread on each tick. */
    public void onTick(long nowNanos) {
        if (nowNanos - askedNanos < EVERY_NANOS || !asks() || !asking.compareAndSet(false, true)) {
            return;
        }
        askedNanos = nowNanos;
        var unused = CompletableFuture.completedFuture(null)
                .thenCompose(start -> poll(self.state()))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.debug("polling the source has failed: {}", CallFailure.reason(failure));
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
        return others.lookAtSource(here.record(), ANSWER)
                .thenCompose(look -> others.lookAtAll(NextSource.candidates(here, look), ANSWER)
                        .thenApply(rest ->
                                new Advice(here, look, rest, follower.status().getNewestRevision())))
                .thenCompose(advice -> {
                    Found before = current();
                    found = new Found(
                            advice,
                            before != null && !before.advice().problem("").isEmpty());
                    return act(advice).thenApply(done -> null);
                });
    }

    private CompletableFuture<?> act(Advice seen) {
        SiteState here = seen.here();
        SiteState source = seen.look().site();
        Optional<SiteState> leader = seen.leader();
        if (leader.isPresent()) {
            return propose(
                    NextSource.follow(here, seen.look(), leader.get()),
                    "this site follows " + leader.get().name() + ", which leads now");
        }
        if (source == null || here.record().getRole() != Role.FOLLOWS) {
            return CompletableFuture.completedFuture(null);
        }
        if (source.hasYieldedTo(here)) {
            return takeOver.prepare(System.nanoTime() + TAKE_OVER_NANOS)
                    .thenCompose(change -> propose(change, "the source has yielded: this site leads from now on"));
        }
        return others.client()
                .<CompletableFuture<?>>map(
                        client -> keepUp(client, here, source, seen.look().serves()))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<?> keepUp(SourceClient client, SiteState here, SiteState source, boolean serves) {
        Step step = SourceRules.check(here, source, serves);
        if (!step.change().equals(SiteState.NO_CHANGE)) {
            return follower.verify(client);
        }
        if (!(step instanceof Step.Proceed) || !Introduction.isPossibleAt(source)) {
            return CompletableFuture.completedFuture(null);
        }
        return others.introduction()
                .introduce(here.site(), client, source.record())
                .thenCompose(registered -> SourceUsers.copy(self, client))
                .thenAccept(problem -> usersProblem = problem)
                .thenCompose(done -> new SourceShares(self, client).step());
    }

    private CompletableFuture<?> propose(SetSite change, String news) {
        return change.equals(SiteState.NO_CHANGE)
                ? CompletableFuture.completedFuture(null)
                : self.propose(change).thenRun(() -> LOG.info("{}", news));
    }

    /** Returns what the newest poll has found, unless this site's role or source has changed since. */
    private @Nullable Found current() {
        Found last = found;
        if (last == null || !asks()) {
            return null;
        }
        SiteRecord then = last.advice().here().record();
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
        Found last = current();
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
        Found last = current();
        return last != null && last.advice().refusesSource();
    }

    /** Returns what the operator should know before the next switch or promotion. */
    public List<String> warnings() {
        Found last = current();
        return Advice.warnings(
                self.state(), last == null ? null : last.advice().look().site());
    }

    /**
     * Returns why the source refused to register this site. Empty if the source has not refused, or if this member does
     * not poll the source.
     */
    public String refusal() {
        return asks() ? others.introduction().refusal() : "";
    }
}
