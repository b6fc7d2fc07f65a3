package io.lockstep.node.boot.logging;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps libraries from filling the log. While a member is down, JRaft logs the same failure several times a second.
 * Such a line appears at once, then after a minute, two minutes, four, and so on, at least once a day. The back-off
 * resets once the line has not occurred for an hour.
 *
 * <p>Lockstep's own lines always pass, because each is written once per change.
 */
final class RepeatedLogFilter extends Filter<ILoggingEvent> {
    private static final String OURS = "io.lockstep.";

    /**
     * Prefixes of messages that are never logged: they duplicate a clearer line of ours, are normal at a first start
     * or a quick stop, or only mean that a client has disconnected.
     */
    private static final Set<String> NEVER = Set.of(
            "Stream Error",
            "Fail to issue RPC to {}, consecutiveErrorTimes={}, error={}, groupId={}",
            "DB is null while truncating prefixed logs",
            "No data for snapshot reader {}.",
            "Failed to find a usable hardware address from the network interfaces");

    /**
     * Prefixes of JRaft's warnings and errors about ordinary events, which are logged only at the level debug. Our own
     * lines say which peer is unreachable, and who leads.
     */
    private static final List<String> ROUTINE = List.of(
            // A peer is stopped.
            "Fail to connect {}",
            "Fail to init sending channel to ",
            "Fail to start replicator to ",
            "Fail to add a replicator",
            "Fail to add a learner replicator",
            "Fail to check replicator connection to ",
            "Fail to check install snapshot connection to ",
            "Node {} channel init failed",
            "Node {} PreVote to {} error",
            "Node {} RequestVote to {} error",
            // An election has overtaken a message or a task, or its vote was split.
            "Node {} received invalid PreVoteResponse",
            "Node {} received invalid RequestVoteResponse",
            "Node {} received stale RequestVoteResponse",
            "Node {} ignore stale ",
            "Node {} raise term ",
            "Node {} process onConfigurationChangeDone",
            "Fail to run ConfigurationChangeDone",
            "Candidate node {} term {} steps down",
            "Replicator {} stops sending entries",
            "ThreadId: {} already destroyed",
            "Fail to unlock with {}",
            "Replicator {} id is null when timeout",
            // A leader finds the end of a follower's log, and continues from there.
            "Node {} reject term_unmatched AppendEntriesRequest",
            "Heartbeat to peer {} failure, try to send a probe request",
            "Truncating storage to lastIndexKept",
            "Received entries of which the lastLog",
            "Node {} received AppendEntriesRequest while installing snapshot",
            "Node {} term {} doesn't do preVote when installing snapshot",
            "Replicator {} is installing snapshot",
            // A member joins, leaves or stops.
            "Node {} can't do preVote as it is not in conf",
            "Node {} ignore PreVoteRequest from {} as it is not in conf",
            "Node {} is not in active state",
            "Node {} fsm is busy",
            "FSMCaller is stopped");

    /** JRaft's exception if a member stops just as it gets the leadership of another. */
    private static final String STOPPED_DURING_ELECTION = "Client service is uninitialized.";

    private static final int MAX_LINES = 1_000;
    private static final long FIRST_PAUSE_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final long LONGEST_PAUSE_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final long FORGOTTEN_MILLIS = TimeUnit.HOURS.toMillis(1);

    private static final class Line {
        long seenMillis;
        long nextMillis;
        long pauseMillis = FIRST_PAUSE_MILLIS;
    }

    /** The least recently logged line is removed first. Guarded by this, because any thread logs. */
    private final Map<String, Line> lines = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Line> eldest) {
            return size() > MAX_LINES;
        }
    };

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (event.getLoggerName().startsWith(OURS)) {
            return FilterReply.NEUTRAL;
        }
        // Netty formats its messages before it logs them, so compare only the prefix.
        String message = String.valueOf(event.getMessage());
        if (NEVER.stream().anyMatch(message::startsWith)
                || (isRoutine(message, event.getThrowableProxy()) && !isDebugging())) {
            return FilterReply.DENY;
        }
        return isDue(key(event), event.getTimeStamp()) ? FilterReply.NEUTRAL : FilterReply.DENY;
    }

    private static boolean isRoutine(String message, @Nullable IThrowableProxy cause) {
        return ROUTINE.stream().anyMatch(message::startsWith)
                || (cause != null && STOPPED_DURING_ELECTION.equals(cause.getMessage()));
    }

    private boolean isDebugging() {
        return getContext() instanceof LoggerContext loggers
                && loggers.getLogger(Logger.ROOT_LOGGER_NAME).isDebugEnabled();
    }

    private synchronized boolean isDue(String key, long nowMillis) {
        Line line = lines.get(key);
        if (line == null || nowMillis - line.seenMillis > FORGOTTEN_MILLIS) {
            line = new Line();
            lines.put(key, line);
        }
        line.seenMillis = nowMillis;
        if (nowMillis < line.nextMillis) {
            return false;
        }
        line.nextMillis = nowMillis + line.pauseMillis;
        line.pauseMillis = Math.min(2 * line.pauseMillis, LONGEST_PAUSE_MILLIS);
        return true;
    }

    /** Identifies a line by its logger, message template and exception, ignoring the arguments, which vary. */
    private static String key(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        return event.getLoggerName()
                + '\n'
                + event.getMessage()
                + (thrown == null ? "" : '\n' + thrown.getClassName() + '\n' + thrown.getMessage());
    }
}
