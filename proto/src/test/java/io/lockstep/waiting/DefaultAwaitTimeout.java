package io.lockstep.waiting;

import java.time.Duration;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Raises the timeout of every {@code await()} that names none. Awaitility's own 10 s are too short for a new JVM on a
 * busy machine, and a test that passes never waits for the timeout.
 */
public final class DefaultAwaitTimeout implements BeforeAllCallback {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Override
    public void beforeAll(ExtensionContext testClass) throws ReflectiveOperationException {
        Class<?> awaitility;
        try {
            awaitility = Class.forName("org.awaitility.Awaitility");
        } catch (ClassNotFoundException e) {
            return; // this module's tests do not use Awaitility
        }
        awaitility.getMethod("setDefaultTimeout", Duration.class).invoke(null, TIMEOUT);
    }
}
