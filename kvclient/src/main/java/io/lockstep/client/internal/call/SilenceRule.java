package io.lockstep.client.internal.call;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when calls leave a silent member. It has no clock and no threads; {@link SilentMemberDetector} is its shell.
 *
 * <p>A late response alone proves nothing: the cluster may be busy, or the client's own link may be down. So a member
 * that has been silent for 100 ms while calls wait gets a health check, which needs neither a disk nor a leader. If it
 * does not answer at once, another member gets one too. Calls leave if the first is still silent 200 ms after the other
 * has answered.
 *
 * <p>The checks must not feed an overload. A member may be silent for twice as long as its latest call took, so one
 * that is steadily slow gets no checks. It has one check in flight at most, and one a second on average.
 *
 * @param <M> identifies a member
 */
final class SilenceRule<M> {
    static final long MIN_SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A check waits behind the earlier requests on its connection, so the margin grows by their time at 1 Mbit/s. */
    private static final long NANOS_PER_REQUEST_BYTE = 8_000;

    private final Map<M, Member> members = new LinkedHashMap<>();
    private long polledNanos;

    /** The calls that wait at one member: when the oldest was sent, and the size of all requests. */
    record Waiting(long sinceNanos, long requestBytes) {
        Waiting and(Waiting other) {
            return new Waiting(
                    sinceNanos - other.sinceNanos < 0 ? sinceNanos : other.sinceNanos,
                    requestBytes + other.requestBytes);
        }
    }

    /**
     * @param checks the members that get a health check, whose end must be passed to {@link #checkEnded}
     * @param moves for each silent member, one that has answered
     * @param pauseNanos the time until the next poll
     */
    record Decision<M>(List<M> checks, Map<M, M> moves, long pauseNanos) {}

    SilenceRule(List<M> ids, long nowNanos) {
        ids.forEach(id -> members.put(id, new Member(id, nowNanos)));
    }

    /** Records any sign of life, such as a part of a response. */
    void heard(M id, long nowNanos) {
        Member member = member(id);
        member.heardNanos = nowNanos;
        member.wasLeft = false;
        member.suspected = false;
    }

    void answered(M id, long callNanos, long nowNanos) {
        heard(id, nowNanos);
        member(id).allowedSilenceNanos = Math.max(MIN_SILENCE_NANOS, Math.min(2 * callNanos, MAX_SILENCE_NANOS));
    }

    /** A failed check proves nothing: a member that stops refuses new calls, but still answers the open ones. */
    void checkEnded(M id, boolean answered, long nowNanos) {
        member(id).checkInFlight = false;
        member(id).wasLeft = false;
        member(id).suspected = false;
        if (answered) {
            heard(id, nowNanos);
        }
    }

    /** Whether calls have left this member, and its health check is still unanswered. */
    boolean isSilent(M id) {
        return member(id).wasLeft;
    }

    Decision<M> poll(Map<M, Waiting> waiting, long nowNanos) {
        List<M> checks = new ArrayList<>();
        Map<M, M> moves = new HashMap<>();
        long pauseNanos = MIN_SILENCE_NANOS;
        for (Member member : members.values()) {
            Waiting calls = waiting.get(member.id);
            if (calls == null) {
                member.suspected = false;
                continue;
            }
            long silentNanos = Math.min(nowNanos - calls.sinceNanos(), nowNanos - member.heardNanos);
            pauseNanos = Math.min(pauseNanos, member.allowedSilenceNanos - silentNanos);
            if (member.suspected) {
                Member witness = findWitness(member, checks, nowNanos);
                if (witness != null && member.usesUpMargin(witness, nowNanos)) {
                    member.suspected = false;
                    member.wasLeft = true;
                    moves.put(member.id, witness.id);
                }
            } else if (silentNanos >= member.allowedSilenceNanos) {
                member.suspect(calls, checks, nowNanos);
            }
        }
        polledNanos = nowNanos;
        return new Decision<>(checks, moves, Math.max(POLL_NANOS, pauseNanos));
    }

    /** Returns a member that has answered since the suspicion began. Until there is one, it checks one after another. */
    private @Nullable Member findWitness(Member suspect, List<M> checks, long nowNanos) {
        for (Member other : members.values()) {
            if (other.heardNanos - suspect.suspectedNanos > 0) {
                return other;
            }
        }
        for (Member other : members.values()) {
            if (other != suspect) {
                other.checkIfAllowed(checks, nowNanos);
                if (other.checkInFlight && nowNanos - other.checkedNanos < MIN_SILENCE_NANOS) {
                    break;
                }
            }
        }
        return null;
    }

    private Member member(M id) {
        return Objects.requireNonNull(members.get(id));
    }

    private final class Member {
        final M id;
        long heardNanos;
        long allowedSilenceNanos = MIN_SILENCE_NANOS;
        boolean checkInFlight;
        long checkedNanos;
        long nextCheckNanos;
        boolean wasLeft;
        boolean suspected;
        long suspectedNanos;
        long marginNanos;

        /** How long the client has listened in vain since a witness answered. */
        long lagNanos;

        Member(M id, long nowNanos) {
            this.id = id;
            this.heardNanos = nowNanos;
            this.nextCheckNanos = nowNanos - CHECK_INTERVAL_NANOS;
        }

        void suspect(Waiting calls, List<M> checks, long nowNanos) {
            checkIfAllowed(checks, nowNanos);
            suspected = checkInFlight;
            suspectedNanos = nowNanos;
            marginNanos = MARGIN_NANOS + calls.requestBytes() * NANOS_PER_REQUEST_BYTE;
            lagNanos = 0;
        }

        /** Two checks may follow each other closely, so that one slow call does not delay the next verdict. */
        void checkIfAllowed(List<M> checks, long nowNanos) {
            long overdueNanos = nowNanos - nextCheckNanos;
            if (!checkInFlight && overdueNanos >= 0) {
                nextCheckNanos = nowNanos + Math.max(0, CHECK_INTERVAL_NANOS - overdueNanos);
                checkedNanos = nowNanos;
                checkInFlight = true;
                checks.add(id);
            }
        }

        /** A late poll counts little, because the client itself was paused, and may not have read the response yet. */
        boolean usesUpMargin(Member witness, long nowNanos) {
            lagNanos += Math.min(nowNanos - (lagNanos == 0 ? witness.heardNanos : polledNanos), 2 * POLL_NANOS);
            return lagNanos >= marginNanos;
        }
    }
}
