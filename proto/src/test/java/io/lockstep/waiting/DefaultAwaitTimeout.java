package io.lockstep.waiting;

import static java.time.Duration.ofMillis;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Sets the timeout and the polling of every {@code await()} that names none.
 *
 * <p>Awaitility's own 10 s are too short for a new JVM on a busy machine, and a test that passes never waits for the
 * timeout. It would also sleep for 100 ms before its first check. Most conditions hold sooner, so the pauses begin at
 * 10 ms. They grow to 100 ms, because a condition that calls a server takes CPU time from that server.
 */
public final class DefaultAwaitTimeout implements BeforeAllCallback {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long PAUSE_STEP_MILLIS = 10;
    private static final int MAX_PAUSE_STEPS = 10;

    @Override
    public void beforeAll(ExtensionContext testClass) {
        Awaitility.setDefaultTimeout(TIMEOUT);
        Awaitility.setDefaultPollInterval(
                (polls, lastPause) -> ofMillis(Math.min(polls, MAX_PAUSE_STEPS) * PAUSE_STEP_MILLIS));
    }
}
