package io.lockstep.node.rpc.grpc;

import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Finds out how long a connection's calls have waited in the socket.
 *
 * <p><b>Problem.</b> A call's timeout begins when it is read. So an overloaded member would execute thousands of calls that
 * their client has given up, while its newer calls and its keep-alives wait behind them.
 *
 * <p><b>Rule.</b> While the connection fills its turns of the event loop with calls, the member pings the client. A call that is read
 * before the response to a ping was sent before that ping arrived, and so is about as old as the ping, or older. It is refused
 * once it has expired. In a deep backlog half of its timeout is enough, so that its client learns of that in time. If even refusing is too slow, and the
 * calls have long expired, the connection is closed. That discards the backlog, and the client can renew its leases again.
 *
 * <p>This class has no clock or I/O. The connection's event loop calls it.
 */
final class SocketBacklog {
    /** A turn is full with this many calls, or with a few that take half of their time slice. */
    static final int CROWD = 256;

    private static final int FEW = 8;
    private static final long FULL_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** One short turn proves nothing, because a backlog also has runs of other frames. */
    private static final int SHORT_TURNS_TO_DRAIN = 3;

    /** A ping may need this long for its round trip alone. */
    private static final long MIN_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long PING_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int MAX_PINGS = 128;

    /** The upper half of a ping's payload, which tells it from gRPC's own. */
    private static final long MARK = 0x6c6f636bL;

    /** A member that is only young works off a smaller backlog as soon as its code is compiled. */
    private static final int DEEP_CALLS = 1_000;

    /** A few calls with a short timeout must not cost the others their connection. */
    static final int MAX_EXPIRED_IN_A_ROW = 500;

    private static final long MIN_AGE_TO_CLOSE_NANOS = TimeUnit.SECONDS.toNanos(3);

    enum Verdict {
        SERVE,
        REFUSE,
        CLOSE
    }

    private record Ping(long payload, long sentNanos, long callsBefore) {}

    private final Queue<Ping> unanswered = new ArrayDeque<>(0);
    private int pings;
    private long calls;
    private int callsInTurn;
    private int expiredInARow;
    private int shortTurns;
    private long turnBegunNanos;
    private long turnEndedNanos;
    private long nextPingNanos;

    SocketBacklog(long nowNanos) {
        turnEndedNanos = nowNanos;
        nextPingNanos = nowNanos + PING_INTERVAL_NANOS;
    }

    boolean isInTurn() {
        return callsInTurn > 0;
    }

    /** Judges a call whose headers were just read. */
    Verdict onCall(long timeoutNanos, long nowNanos) {
        long ageNanos = ageNanos(nowNanos);
        turnBegunNanos = isInTurn() ? turnBegunNanos : nowNanos;
        callsInTurn++;
        calls++;
        Ping oldest = unanswered.peek();
        boolean isDeep = oldest != null && calls - oldest.callsBefore() > DEEP_CALLS;
        expiredInARow = isDeep && ageNanos > Math.max(timeoutNanos, MIN_AGE_TO_CLOSE_NANOS) ? expiredInARow + 1 : 0;
        if (expiredInARow == MAX_EXPIRED_IN_A_ROW) {
            return Verdict.CLOSE;
        }

        return ageNanos > Math.max(isDeep ? timeoutNanos / 2 : timeoutNanos, MIN_AGE_NANOS)
                ? Verdict.REFUSE
                : Verdict.SERVE;
    }

    boolean exists(long nowNanos) {
        return ageNanos(nowNanos) > MIN_AGE_NANOS;
    }

    private long ageNanos(long nowNanos) {
        if (!isInTurn() && nowNanos - turnEndedNanos > IDLE_NANOS) {
            onDrained(nowNanos);
        }
        Ping oldest = unanswered.peek();
        return oldest == null ? 0 : nowNanos - oldest.sentNanos();
    }

    /** Returns the payload of a ping, if one is due. */
    OptionalLong endTurn(long nowNanos) {
        boolean isFull = callsInTurn >= (nowNanos - turnBegunNanos < FULL_TURN_NANOS ? CROWD : FEW);
        shortTurns = isFull ? 0 : Math.min(shortTurns + 1, SHORT_TURNS_TO_DRAIN);
        if (shortTurns == SHORT_TURNS_TO_DRAIN) {
            onDrained(nowNanos);
        }
        callsInTurn = 0;
        turnEndedNanos = nowNanos;
        if (!isFull || nowNanos - nextPingNanos < 0 || unanswered.size() == MAX_PINGS) {
            return OptionalLong.empty();
        }
        nextPingNanos = nowNanos + PING_INTERVAL_NANOS;
        long payload = (MARK << Integer.SIZE) | Integer.toUnsignedLong(++pings);
        unanswered.add(new Ping(payload, nowNanos, calls));
        return OptionalLong.of(payload);
    }

    /** Without a backlog, a missing response only shows that the client or the link to it is slow. */
    private void onDrained(long nowNanos) {
        unanswered.clear();
        nextPingNanos = nowNanos + PING_INTERVAL_NANOS;
    }

    /** Returns false if the ping is gRPC's. */
    boolean onResponse(long payload) {
        boolean isOwn = payload >>> Integer.SIZE == MARK;
        unanswered.removeIf(ping -> isOwn && ping.payload() <= payload);
        return isOwn;
    }
}
