package io.lockstep.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The outcome of a call.
 *
 * @param method the full gRPC name, like {@code etcdserverpb.KV/Range}
 * @param endpoint the endpoint of the last attempt, as {@code host:port}
 * @param attempts how often the call was tried; 0 if it never left the client
 * @param outcome how the call ended
 * @param nanos the duration of the call, including all waits
 * @param staleness the most that the result of a read may be stale; empty if the member has proven no bound
 */
public record CallReport(
        String method, String endpoint, int attempts, Outcome outcome, long nanos, Optional<Duration> staleness) {
    /** How a call ended. */
    public enum Outcome {
        /** The call succeeded. */
        ANSWERED,
        /** The call failed with a {@link DefiniteFailure}. */
        FAILED,
        /** The call failed with an {@link UnknownOutcome}. */
        UNKNOWN,
        /** The caller cancelled the call. */
        CANCELLED
    }
}
