package io.lockstep.node.state.apply;

import com.google.protobuf.Message;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a command that this node has proposed since it started. Exactly one of {@code response} and
 * {@code rejection} is set.
 *
 * @param counter the counter in the command's origin, which identifies the call that waits for the result
 * @param revision the store's revision immediately after this command, which may be lower than the revision at the end
 *     of the command's batch
 * @param term the term of the log entry that held the command
 * @param response the API response without its top-level header. Nested headers contain only the revision
 * @param rejection either the reason why every member rejected the command, or the reason why this member cannot build
 *     the response. If the response is missing although the command changed something, the error is ANSWER_LOST or
 *     PREVIOUS_VALUES_LOST
 * @param detail what exactly was wrong; empty if there is nothing to add to the rejection's text
 * @param applyNanos how long this member took to execute the command
 * @param delivered a callback that must be run once, after the response has been delivered or dropped. Until then, the
 *     response's memory is counted as in use
 */
public record CommandResult(
        long counter,
        long revision,
        long term,
        @Nullable Message response,
        @Nullable KvError rejection,
        String detail,
        long applyNanos,
        Runnable delivered) {
    public CommandResult(
            long counter,
            long revision,
            long term,
            @Nullable Message response,
            @Nullable KvError rejection,
            Runnable delivered) {
        this(counter, revision, term, response, rejection, "", 0, delivered);
    }

    /** Returns the rejection as an exception for the caller, or null if there is no rejection. */
    public @Nullable KvException refusal() {
        if (rejection == null) {
            return null;
        }
        if (rejection == KvError.ANSWER_LOST || rejection == KvError.PREVIOUS_VALUES_LOST) {
            // The write was executed and only its response is missing, so it must not be reported as rejected.
            return detail.isEmpty() ? new KvException.Unknown(rejection) : new KvException.Unknown(rejection, detail);
        }
        boolean mayRetryWork = rejection == KvError.SITE_FOLLOWS
                || rejection == KvError.SITE_SUPERSEDED
                || rejection == KvError.TOO_MANY_REQUESTS;
        if (detail.isEmpty()) {
            return mayRetryWork ? new KvException.Failed(rejection) : new KvException.Rejected(rejection);
        }
        return mayRetryWork ? new KvException.Failed(rejection, detail) : new KvException.Rejected(rejection, detail);
    }

    /** @throws KvException the command was rejected */
    public void requireAccepted() {
        KvException refusal = refusal();
        if (refusal != null) {
            throw refusal;
        }
    }
}
