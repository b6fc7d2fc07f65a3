package io.lockstep.node.boot.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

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
        if (NEVER.stream().anyMatch(message::startsWith)) {
            return FilterReply.DENY;
        }
        return isDue(key(event), event.getTimeStamp()) ? FilterReply.NEUTRAL : FilterReply.DENY;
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
