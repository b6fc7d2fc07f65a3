package io.lockstep.node.raft.latency;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs which members are slow, and why leadership is transferred. The Raft group's watchdog thread calls this class.
 */
final class LatencyLog {
    private static final Logger LOG = LoggerFactory.getLogger(LatencyLog.class);

    /** The minimum time between two reports, so that a measurement near its threshold does not flood the log. */
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Executor writer;
    private Set<Map.Entry<Long, SlowPart.Kind>> logged = Set.of();
    private @Nullable Long loggedNanos;
    private long pinnedTerm;

    /** @param writer another thread, because the log file may be on the slow disk */
    LatencyLog(Executor writer) {
        this.writer = writer;
    }

    void onRound(List<SlowPart> parts, long nowNanos) {
        Set<Map.Entry<Long, SlowPart.Kind>> slow = parts.stream()
                .map(part -> Map.entry(part.memberId(), part.kind()))
                .collect(Collectors.toSet());
        if (slow.equals(logged) || (loggedNanos != null && nowNanos - loggedNanos < QUIET_NANOS)) {
            return;
        }
        logged = slow;
        loggedNanos = nowNanos;
        if (parts.isEmpty()) {
            writer.execute(() -> LOG.info("the newest measurements show no slow member"));
        }
        SlowPart.lines(parts).forEach(line -> writer.execute(() -> LOG.warn("slow member {}", line)));
    }

    void onPinned(long term) {
        if (term != pinnedTerm) {
            pinnedTerm = term;
            writer.execute(
                    () -> LOG.warn(
                            "this leader is slow, but stays because an operator chose it; choose another with \"kv move-leader\""));
        }
    }

    void onHandover(SlowLeaderRule.Handover handover) {
        writer.execute(() -> LOG.warn(
                "this leader needs {} to commit a write, and {} would need {}, so it hands over leadership",
                SlowPart.millis(handover.ownCommitMicros()),
                handover.name(),
                SlowPart.millis(handover.commitMicros())));
    }
}
