package io.lockstep.node.rpc.port;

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
 * <p><b>Rule.</b> While each turn of the event loop finds a crowd of calls, the member pings the client. A call that is read
 * before the answer to a ping was sent before that ping arrived, and so is about as old as the ping, or older.
 *
 * <p>This class has no clock or I/O. The connection's event loop calls it.
 */
final class SocketBacklog {
    /** Even the smallest of the {@link TimeSlicedReads} has this many small calls. Flow control limits the large ones. */
    static final int CROWD = 8;

    private static final long PING_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_PINGS = 128;

    /** The upper half of a ping's payload, which tells it from gRPC's own. */
    private static final long MARK = 0x6c6f636bL;

    private record Ping(long payload, long sentNanos) {}

    private final Queue<Ping> unanswered = new ArrayDeque<>(0);
    private int pings;
    private int callsInTurn;
    private long turnEndedNanos;
    private long nextPingNanos;

    SocketBacklog(long nowNanos) {
        turnEndedNanos = nowNanos;
        nextPingNanos = nowNanos + PING_INTERVAL_NANOS;
    }

    boolean isInTurn() {
        return callsInTurn > 0;
    }

    /** Counts a call that was just read, and returns how long it has waited at least. */
    long onCall(long nowNanos) {
        if (callsInTurn++ == 0 && nowNanos - turnEndedNanos > IDLE_NANOS) {
            onDrained(nowNanos);
        }
        Ping oldest = unanswered.peek();
        return oldest == null ? 0 : nowNanos - oldest.sentNanos();
    }

    /** Returns the payload of a ping, if one is due. */
    OptionalLong endTurn(long nowNanos) {
        if (callsInTurn < CROWD) {
            onDrained(nowNanos);
        }
        callsInTurn = 0;
        turnEndedNanos = nowNanos;
        if (nowNanos - nextPingNanos < 0 || unanswered.size() == MAX_PINGS) {
            return OptionalLong.empty();
        }
        nextPingNanos = nowNanos + PING_INTERVAL_NANOS;
        long payload = (MARK << Integer.SIZE) | Integer.toUnsignedLong(++pings);
        unanswered.add(new Ping(payload, nowNanos));
        return OptionalLong.of(payload);
    }

    /** Without a backlog, a missing answer only shows that the client or the link to it is slow. */
    private void onDrained(long nowNanos) {
        unanswered.clear();
        nextPingNanos = nowNanos + PING_INTERVAL_NANOS;
    }

    /** Returns false if the ping is gRPC's. */
    boolean onAnswer(long payload) {
        boolean isOwn = payload >>> Integer.SIZE == MARK;
        unanswered.removeIf(ping -> isOwn && ping.payload() <= payload);
        return isOwn;
    }
}
