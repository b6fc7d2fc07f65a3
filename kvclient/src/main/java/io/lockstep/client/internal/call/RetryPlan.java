package io.lockstep.client.internal.call;

import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.RetryPolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens after a failed attempt: where and when the call is retried, or with which failure it ends. A
 * plan belongs to one call and has no clock and no threads; the call passes in the time that is left.
 *
 * <p>In the first round, the call tries one endpoint after another without a pause. It asks a member that knows no
 * leader to refuse at once, since another member may know one. After that round, no member is known to have a leader,
 * so the call drops this demand: the next member holds the call until there is a leader, which is quicker than polling.
 * An endpoint that fails in any other way also counts as tried, since a dead member never answers "no leader".
 *
 * <p>If all endpoints refuse the call in the first round because they follow the same other site, the call ends: this
 * client can't reach the leading site. During a switch the two sites name each other, so the call keeps trying.
 */
final class RetryPlan {
    /** The most log-ins in one call. If even fresh tokens are refused, logging in again will not help. */
    private static final int MAX_NEW_TOKENS = 3;

    /**
     * A write is not retried in the last quarter of its timeout. Such a late attempt could time out, and turn a
     * definite "no leader" into an unknown outcome.
     */
    private static final int WRITE_RESERVE_DIVISOR = 4;

    /**
     * A member refuses a read with "no leader" only after it has waited for an election, so it is probably partitioned.
     * If it is the only endpoint, the read is not retried in this last part of its timeout (two thirds at most).
     */
    private static final long CUT_OFF_RESERVE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long MIN_ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The longest first attempt of a numbered write. It doubles with each attempt that times out. */
    private static final long FIRST_REPEATABLE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A wrong certificate at one member says more than a refused connection at another. */
    private static final Comparator<AttemptFailure> BY_INFORMATION = Comparator.comparing(AttemptFailure::evidence)
            .thenComparing(failure -> TlsProblem.of(failure).isPresent());

    private final RetryPolicy policy;
    private final int endpoints;
    private final RetryingCall.Kind kind;
    private final long timeoutNanos;

    private int attempts;
    private int newTokens;
    private int waits;
    private long repeatableNanos = FIRST_REPEATABLE_NANOS;

    /** Whether a numbered write in doubt is repeated until its deadline, however many attempts that takes. */
    private boolean insists;

    private boolean timedOut;
    private int unreachedInARow;
    private boolean firstRound = true;
    /** The standby error with which all endpoints so far have refused the call; null if any failed differently. */
    private @Nullable String refusedBecause;

    private boolean refusedByAll;
    /**
     * The endpoints tried in the current round. A list is enough: there are few endpoints, and most calls never fail.
     */
    private final List<Endpoint> asked = new ArrayList<>();
    /** The endpoints that were unreachable at their latest attempt. */
    private final List<Endpoint> unreachable = new ArrayList<>();

    private @Nullable Failed mostInformative;

    /**
     * A failed attempt.
     *
     * @param handedOver whether the attempt was handed to a live connection
     * @param hasNewHeaders whether the attempt may succeed if repeated: with a new token, or at a site that the {@link
     *     DetachedSiteGuard} now accepts
     */
    record Failed(Endpoint endpoint, AttemptFailure failure, boolean handedOver, boolean hasNewHeaders) {
        Failed with(AttemptFailure other) {
            return new Failed(endpoint, other, handedOver, hasNewHeaders);
        }
    }

    /** The decision after a failed attempt. */
    sealed interface Next {}

    /** Retry after this pause, at an endpoint that is not among {@link #asked}. */
    record TryAgain(long waitNanos) implements Next {}

    /** Fail the call with the failure of this attempt. */
    record GiveUp(Failed as) implements Next {}

    RetryPlan(RetryPolicy policy, int endpoints, RetryingCall.Kind kind, long timeoutNanos) {
        this.policy = policy;
        this.insists = policy.maxAttempts() > 1;
        this.endpoints = endpoints;
        this.kind = kind;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Records a failed attempt, and decides what happens next.
     *
     * @param leftNanos the time until the call's deadline
     * @param jitter the random factor for the mean pause; see {@link RetryPolicy}
     */
    Next failed(Failed attempt, long leftNanos, double jitter) {
        attempts++;
        if (attempt.hasNewHeaders() && newTokens < MAX_NEW_TOKENS && leftNanos > 0) {
            newTokens++;
            return new TryAgain(0);
        }
        note(attempt);
        AttemptFailure failure = attempt.failure();
        boolean inDoubt = failure.effect() == AttemptFailure.Effect.UNKNOWN;
        boolean exhausted = attempts >= policy.maxAttempts() || unreachedInARow >= policy.maxUnreached();
        if (failure.isTimeout()) {
            timedOut = true;
            repeatableNanos = 2 * Math.min(repeatableNanos, timeoutNanos);
        }
        if (failure.retry() == AttemptFailure.Retry.NEVER || refusedByAll || (exhausted && !(inDoubt && insists))) {
            return giveUp(attempt);
        }
        boolean atOnce = firstRound && failure.retry() == AttemptFailure.Retry.NEXT_ENDPOINT;
        long wait = atOnce ? 0 : backoffNanos(waits++, jitter);
        return leftNanos - wait > reserveNanos(failure) ? new TryAgain(wait) : giveUp(attempt);
    }

    /** Returns the last part of the timeout, in which no attempt starts after this failure. */
    private long reserveNanos(AttemptFailure failure) {
        if (kind == RetryingCall.Kind.WRITE) {
            return failure.effect() == AttemptFailure.Effect.UNKNOWN ? 0 : timeoutNanos / WRITE_RESERVE_DIVISOR;
        }
        boolean isCutOff = endpoints == 1 && failure.text().equals(AttemptFailure.NO_LEADER);
        return isCutOff ? Math.min(CUT_OFF_RESERVE_NANOS, timeoutNanos / 3 * 2) : 0;
    }

    void insist() {
        insists = true;
    }

    /** Counts the attempt whose response contained this numbered write's error. */
    void answered(Endpoint endpoint) {
        attempts++;
        unreachable.remove(endpoint);
    }

    private void note(Failed attempt) {
        if (attempt.handedOver()) {
            unreachedInARow = 0;
            unreachable.remove(attempt.endpoint());
        } else {
            unreachedInARow++;
            addOnce(unreachable, attempt.endpoint());
        }
        addOnce(asked, attempt.endpoint());
        String text = attempt.failure().text();
        boolean likeAll = attempts == 1 || text.equals(refusedBecause);
        refusedBecause = likeAll && AttemptFailure.isStandbyRefusal(text) ? text : null;
        if (asked.size() >= endpoints) {
            refusedByAll = refusedBecause != null;
            asked.clear();
            firstRound = false;
        }
        Failed before = mostInformative;
        if (before == null || BY_INFORMATION.compare(attempt.failure(), before.failure()) >= 0) {
            mostInformative = attempt;
        }
    }

    private static void addOnce(List<Endpoint> list, Endpoint endpoint) {
        if (!list.contains(endpoint)) {
            list.add(endpoint);
        }
    }

    /**
     * Chooses the failure to report. After one unknown outcome, all further attempts count as unknown too. So if
     * this attempt failed definitely, nothing has happened, and the most informative failure is reported: "no
     * leader" from the surviving member rather than "connection refused" from a dead member.
     */
    private GiveUp giveUp(Failed attempt) {
        boolean unknown = attempt.failure().effect() == AttemptFailure.Effect.UNKNOWN;
        return new GiveUp(unknown || mostInformative == null ? attempt : mostInformative);
    }

    /** Returns how many attempts have failed. */
    int attempts() {
        return attempts;
    }

    /** Returns the endpoints that the call has tried in the current round, which the next attempt should avoid. */
    List<Endpoint> asked() {
        return asked;
    }

    /** Whether a member without a leader should refuse the next attempt at once, instead of waiting for a leader. */
    boolean requiresLeader() {
        return firstRound && kind.needsLeader() && mayGoElsewhere();
    }

    /**
     * Returns the timeout of the next attempt. A read keeps half of its time for other endpoints, in case this one
     * hangs.
     */
    long attemptNanos(long leftNanos) {
        long left = Math.max(1, leftNanos);
        return kind != RetryingCall.Kind.WRITE && mayGoElsewhere() ? halfOf(left) : left;
    }

    /**
     * Returns the timeout of a numbered write's next attempt. It is short, because later writes wait behind this one
     * while a member is unresponsive.
     */
    long repeatableAttemptNanos(long leftNanos) {
        long left = attemptNanos(Math.min(leftNanos, timeoutNanos));
        return endpoints > 1 && insists ? Math.min(halfOf(left), repeatableNanos) : left;
    }

    private static long halfOf(long leftNanos) {
        return Math.max(leftNanos / 2, Math.min(leftNanos, MIN_ATTEMPT_NANOS));
    }

    /**
     * Whether the next attempt of a repeatable call may end early if its member is silent. That counts as a timeout, so
     * a call does it once at most, and does not circle through a busy cluster.
     */
    boolean mayLeaveSilentMember() {
        return !timedOut && mayGoElsewhere() && unreachedInARow + 1 < policy.maxUnreached();
    }

    private boolean mayGoElsewhere() {
        return endpoints > 1 && attempts + 1 < policy.maxAttempts();
    }

    /** Returns the most informative failure so far, or null if no attempt has failed. */
    @Nullable
    AttemptFailure mostInformative() {
        return mostInformative == null ? null : mostInformative.failure();
    }

    /**
     * @param endpoint the endpoint whose failure is reported
     */
    ClientException.Attempts made(Endpoint endpoint) {
        return new ClientException.Attempts(
                attempts,
                endpoint.toString(),
                endpoints,
                unreachable.stream().map(Endpoint::toString).toList());
    }

    /**
     * @param jitter a random factor between 0.5 and 1.5
     */
    private long backoffNanos(int waitsBefore, double jitter) {
        double middle = Math.min(
                DurationClamp.nanos(policy.maxBackoff()),
                DurationClamp.nanos(policy.firstBackoff()) * Math.pow(2, waitsBefore));
        return (long) (middle * jitter);
    }
}
