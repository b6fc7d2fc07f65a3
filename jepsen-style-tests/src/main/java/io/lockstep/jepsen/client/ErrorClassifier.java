package io.lockstep.jepsen.client;

import io.grpc.Status;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Outcome;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.List;

/**
 * Decides whether a failed call may have taken effect. Every verdict depends on this. Calling a write failed although
 * it happened raises a false alarm, while calling a rejected write unknown only weakens the checkers. So every doubtful
 * case is unknown.
 */
final class ErrorClassifier {

    /** The errors with which a site that does not lead rejects every write, before it proposes anything. */
    private static final List<String> NOT_LEADING =
            List.of("lockstep: this site follows another one", "lockstep: another site has taken over");

    private ErrorClassifier() {}

    static Outcome outcomeOf(Action action, Status status) {
        if (!action.mutates()) {
            return Outcome.FAIL; // a read without a response has no effect
        }
        return switch (status.getCode()) {
            case INVALID_ARGUMENT,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    FAILED_PRECONDITION,
                    OUT_OF_RANGE,
                    RESOURCE_EXHAUSTED,
                    PERMISSION_DENIED,
                    UNAUTHENTICATED,
                    UNIMPLEMENTED -> Outcome.FAIL; // these codes mean that the call was rejected
            case UNAVAILABLE -> neverConnected(status) || isByAnotherSite(status) ? Outcome.FAIL : Outcome.UNKNOWN;
            case OK, CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, ABORTED, INTERNAL, DATA_LOSS -> Outcome.UNKNOWN;
        };
    }

    private static boolean isByAnotherSite(Status status) {
        String said = String.valueOf(status.getDescription());
        return NOT_LEADING.stream().anyMatch(said::startsWith);
    }

    /** Returns whether the call failed for lack of a connection, and so was never sent. */
    static boolean neverConnected(Status status) {
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException || cause instanceof NoRouteToHostException) {
                return true;
            }
        }
        return false;
    }
}
