package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Intervals;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.nemesis.WritePause;
import java.time.Duration;
import java.util.List;

/**
 * Checks that a healthy member serves within seconds: while another member can't be dialled, and after its own port or
 * name is right again. {@link AvailabilityChecker} allows a minute, which would hide a backoff that has grown.
 */
final class WritePauseChecker {
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

    private WritePauseChecker() {}

    /** @param originNanos the time from which reports count seconds */
    static CheckResult check(List<WritePause> pauses, Intervals starved, long originNanos) {
        ViolationCollector violations = new ViolationCollector();
        long longestNanos = 0;
        for (WritePause pause : pauses) {
            longestNanos = Math.max(longestNanos, pause.interval().nanos());
            if (pause.interval().nanos() > MAX_PAUSE.toNanos()) {
                ProgressChecker.reportPause(violations, describe(pause, originNanos), pause.interval(), starved);
            }
        }
        return violations.result(
                "pauses",
                String.format(
                        "writes through each healthy member within %d s; the longest pause was %.1f s",
                        MAX_PAUSE.toSeconds(), longestNanos / 1e9));
    }

    private static String describe(WritePause pause, long originNanos) {
        return String.format(
                "%s %s, from %.0f s on: n%d acknowledged no write in %.1f s; the limit is %d s",
                pause.afterCorrection() ? "after" : "during",
                pause.kind().label(),
                (pause.interval().fromNanos() - originNanos) / 1e9,
                pause.node(),
                pause.interval().nanos() / 1e9,
                MAX_PAUSE.toSeconds());
    }
}
