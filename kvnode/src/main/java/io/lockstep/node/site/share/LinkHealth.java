package io.lockstep.node.site.share;

import io.lockstep.proto.share.PeerLink;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether a link works, how long it pauses after a failure, and what the log should say about it. It has no
 * thread and no clock.
 */
final class LinkHealth {
    /** A peer counts as connected for this long after a page. A shorter failure, such as an election, is not logged. */
    static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(5);

    static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The times and positions in a refusal change with each attempt, although its cause is the same. */
    private static final Pattern NUMBERS = Pattern.compile("\\d+");

    private @Nullable LinkFailure failure;
    private long pauseNanos;
    private boolean responses;
    private long answeredNanos;

    /** When {@link #nextLogLine} last found the link healthy. */
    private long healthyNanos;

    /** Identifies the failure that was logged last; empty if there is none, or if the recovery was logged too. */
    private String logged = "";

    private boolean progressed;

    /**
     * The other direction: how far the peer has merged this site's changes, and since when it has lacked the next one.
     */
    private long peerPosition;

    private long owedNanos;
    private boolean peerIsFull;

    /** @param warns whether the line reports a failure, and not its end */
    record LogLine(boolean warns, String text) {}

    LinkHealth(long nowNanos) {
        healthyNanos = nowNanos;
    }

    void onResponse(long nowNanos) {
        responses = true;
        answeredNanos = nowNanos;
    }

    /**
     * Call this before {@link #onResponse}. Time without responses does not count, since the peer may have been
     * partitioned.
     */
    void onPeerAt(long position, boolean lacksChanges, boolean isFull, long nowNanos) {
        if (position != peerPosition || !lacksChanges || !isConnected(nowNanos)) {
            owedNanos = nowNanos;
        }
        peerPosition = position;
        peerIsFull = isFull;
    }

    private boolean isConnected(long nowNanos) {
        return responses && nowNanos - answeredNanos < QUIET_NANOS;
    }

    /** A refusal ends the connection at once, whereas a single lost call does not. */
    void onNoResponse(LinkFailure cause) {
        responses &= !cause.stops();
    }

    void onTrouble(LinkFailure cause) {
        failure = cause;
        progressed = false;
    }

    void onHealed() {
        failure = null;
        pauseNanos = 0;
    }

    void onProgress() {
        onHealed();
        progressed = true;
    }

    boolean hasTrouble() {
        return failure != null;
    }

    /** Returns the backoff after a failure. It doubles with each failure in a row, up to the limit for that kind. */
    long nextPauseNanos(LinkFailure cause) {
        pauseNanos = Math.min(
                Math.max(FIRST_PAUSE_NANOS, 2 * pauseNanos),
                cause.kind().longestPause.toNanos());
        return pauseNanos;
    }

    PeerLink link(String site, long nowNanos) {
        boolean connected = isConnected(nowNanos);
        PeerLink.Builder link = PeerLink.newBuilder().setSite(site).setConnected(connected);
        if (failure != null && (failure.stops() || !connected || hasLasted(nowNanos))) {
            link.setProblem(failure.text()).setStopped(failure.stops());
        } else if (connected && peerIsFull) {
            link.setProblem("site " + site + " has the alarm NOSPACE, and can't merge the changes of this site: free"
                    + " space there, then run kv alarm disarm");
        } else if (connected && answeredNanos - owedNanos >= QUIET_NANOS) {
            link.setProblem("site " + site + " does not merge the changes of this site: see kv site status there");
        }
        return link.build();
    }

    boolean hasLasted(long nowNanos) {
        return nowNanos - healthyNanos >= QUIET_NANOS;
    }

    /** Returns a line for each lasting failure, and one for its end. Call this after every event and on every tick. */
    Optional<LogLine> nextLogLine(long nowNanos) {
        if (failure == null) {
            healthyNanos = nowNanos;
            if (logged.isEmpty() || !progressed) {
                return Optional.empty();
            }
            logged = "";
            return Optional.of(new LogLine(false, "the link works again"));
        }
        String cause = failure.stops() ? NUMBERS.matcher(failure.text()).replaceAll("") : "passing";
        // If the peer of a stopped link is briefly unreachable, the reason that was logged still applies.
        if (!hasLasted(nowNanos) || cause.equals(logged) || (!failure.stops() && !logged.isEmpty())) {
            return Optional.empty();
        }
        logged = cause;
        return Optional.of(new LogLine(true, failure.text()));
    }
}
