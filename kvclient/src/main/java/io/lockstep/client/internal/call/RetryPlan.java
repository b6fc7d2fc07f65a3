package io.lockstep.client.internal.call;

import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.RetryPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides what follows when an attempt of a call fails: another attempt, where and when, or the end of the call, and
 * with which failure. It belongs to one call and has no clock and no threads: the call passes in the time that is left.
 *
 * <p>In the first round the call asks one endpoint after the other, without a pause. It wants to be refused at once by
 * a member that knows no leader, since another one may know it. After that round no member is known to have a leader,
 * so the call no longer insists on one: the next member holds it until there is a leader, which is quicker than asking
 * again and again. An endpoint that fails in any other way counts as asked, too: a member that has died never answers
 * "no leader".
 *
 * <p>If all endpoints refuse the call in that round since they follow the same other site, the call ends, as this client can't
 * reach the site that leads. During a switch the two sites name each other, and the call waits.
 */
final class RetryPlan {
    /** A token that is refused more often in one call is refused for another reason than its age. */
    private static final int MAX_NEW_TOKENS = 3;

    /** A write is not repeated in the last quarter of its time: a clear "no leader" must not become an unknown outcome. */
    private static final int WRITE_RESERVE_DIVISOR = 4;

    private static final long MIN_ATTEMPT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final RetryPolicy policy;
    private final int endpoints;
    private final Call.Kind kind;
    private final long timeoutNanos;

    private int attempts;
    private int newTokens;
    private int waits;
    private int unreachedInARow;
    private boolean firstRound = true;
    /** The one text by which every endpoint so far has refused the call as a standby; null: there is none. */
    private @Nullable String refusedBecause;

    private boolean refusedByAll;
    /** In the present round. A list, like the next one: there are few endpoints, and most calls never fail. */
    private final List<Endpoint> asked = new ArrayList<>();
    /** Endpoints that could not be reached when they were last asked. */
    private final List<Endpoint> unreachable = new ArrayList<>();

    private @Nullable Failed mostTelling;

    /**
     * A failed attempt.
     *
     * @param handedOver whether it was given to a live connection
     * @param tokenRefused whether it may succeed with a new token
     */
    record Failed(Endpoint endpoint, Failure failure, boolean handedOver, boolean tokenRefused) {}

    /** What follows a failed attempt. */
    sealed interface Next {}

    /** Another attempt after this wait, at an endpoint that is not among {@link #asked}. */
    record TryAgain(long waitNanos) implements Next {}

    /** The call fails as this attempt did. */
    record GiveUp(Failed as) implements Next {}

    RetryPlan(RetryPolicy policy, int endpoints, Call.Kind kind, long timeoutNanos) {
        this.policy = policy;
        this.endpoints = endpoints;
        this.kind = kind;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * @param leftNanos until the deadline of the call
     * @param jitter what the middle of a wait is multiplied by, see {@link RetryPolicy}
     */
    Next failed(Failed attempt, long leftNanos, double jitter) {
        attempts++;
        if (attempt.tokenRefused() && newTokens < MAX_NEW_TOKENS && leftNanos > 0) {
            newTokens++;
            return new TryAgain(0);
        }
        note(attempt);
        Failure failure = attempt.failure();
        if (failure.retry() == Failure.Retry.NEVER
                || refusedByAll
                || attempts >= policy.maxAttempts()
                || unreachedInARow >= policy.maxUnreached()) {
            return giveUp(attempt);
        }
        boolean atOnce = firstRound && failure.retry() == Failure.Retry.NEXT_ENDPOINT;
        long wait = atOnce ? 0 : backoffNanos(waits++, jitter);
        long reserve = kind == Call.Kind.WRITE ? timeoutNanos / WRITE_RESERVE_DIVISOR : 0;
        return leftNanos - wait > reserve ? new TryAgain(wait) : giveUp(attempt);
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
        refusedBecause = likeAll && Failure.isOfStandby(text) ? text : null;
        if (asked.size() >= endpoints) {
            refusedByAll = refusedBecause != null;
            asked.clear();
            firstRound = false;
        }
        Failed before = mostTelling;
        if (before == null
                || attempt.failure().evidence().compareTo(before.failure().evidence()) >= 0) {
            mostTelling = attempt;
        }
    }

    private static void addOnce(List<Endpoint> list, Endpoint endpoint) {
        if (!list.contains(endpoint)) {
            list.add(endpoint);
        }
    }

    /**
     * All earlier attempts were definite failures, or there would have been no further one. So if this one is definite
     * too, nothing has happened, and the call fails as the most telling of them did: with "no leader" of the member
     * that is left, and not with "connection refused" of one that is gone.
     */
    private GiveUp giveUp(Failed attempt) {
        boolean unknown = attempt.failure().effect() == Failure.Effect.UNKNOWN;
        return new GiveUp(unknown || mostTelling == null ? attempt : mostTelling);
    }

    /** How many attempts have failed. */
    int attempts() {
        return attempts;
    }

    /** Which endpoints the next attempt should avoid: those that this call has asked in the present round. */
    List<Endpoint> asked() {
        return asked;
    }

    /** Whether a member without a leader should refuse the next attempt at once, instead of waiting for a leader. */
    boolean insistsOnLeader() {
        return firstRound && kind.needsLeader() && mayGoElsewhere();
    }

    /** How long the next attempt may take. A read keeps half of its time for other endpoints, in case the node hangs. */
    long attemptNanos(long leftNanos) {
        long left = Math.max(1, leftNanos);
        return kind != Call.Kind.WRITE && mayGoElsewhere()
                ? Math.max(left / 2, Math.min(left, MIN_ATTEMPT_NANOS))
                : left;
    }

    private boolean mayGoElsewhere() {
        return endpoints > 1 && attempts + 1 < policy.maxAttempts();
    }

    /** The failure that says most about why there is no answer yet; null: no attempt has failed. */
    @Nullable
    Failure mostTelling() {
        return mostTelling == null ? null : mostTelling.failure();
    }

    /** @param endpoint whose failure is shown */
    ClientException.Attempts made(Endpoint endpoint) {
        return new ClientException.Attempts(
                attempts,
                endpoint.toString(),
                endpoints,
                unreachable.stream().map(Endpoint::toString).toList());
    }

    /** @param jitter between 0.5 and 1.5, drawn at random */
    private long backoffNanos(int waitsBefore, double jitter) {
        double middle = Math.min(
                Durations.nanos(policy.maxBackoff()),
                Durations.nanos(policy.firstBackoff()) * Math.pow(2, waitsBefore));
        return (long) (middle * jitter);
    }
}
