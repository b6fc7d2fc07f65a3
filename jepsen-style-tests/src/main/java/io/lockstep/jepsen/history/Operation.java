package io.lockstep.jepsen.history;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One call of one client, from just before it was sent until just after its response arrived.
 *
 * @param index unique in a history, in order of invocation
 * @param process a logical client with at most one open operation. After an unknown outcome, the thread continues under
 *     a new process number
 * @param node the node that was asked, from 1
 * @param invokedNanos the {@link System#nanoTime} before the request was sent
 * @param returnedNanos the same clock after the response or the error arrived
 * @param response present exactly if the outcome is OK
 * @param error a message for the report; absent if the outcome is OK
 */
public record Operation(
        int index,
        int process,
        int node,
        Action action,
        long invokedNanos,
        long returnedNanos,
        Outcome outcome,
        @Nullable Response response,
        @Nullable String error) {
    private static final Pattern NAMED = Pattern.compile("#(\\d+) process ");

    public Operation {
        if (returnedNanos < invokedNanos) {
            throw new IllegalArgumentException("operation " + index + " returned before it was invoked");
        }
        if ((outcome == Outcome.OK) != (response != null)) {
            throw new IllegalArgumentException("operation " + index + " is " + outcome + " with answer " + response);
        }
    }

    /** The response of an operation that is OK. */
    public Response known() {
        if (response == null) {
            throw new IllegalStateException("operation " + index + " has no answer: " + outcome);
        }
        return response;
    }

    /** Returns whether this operation has certainly changed the store. */
    public boolean changedStore() {
        return action.mutates()
                && response != null
                && response.succeeded()
                && response.acknowledged().committed();
    }

    /**
     * Returns whether this is a write that may or may not take effect: its outcome is unknown, or it was only accepted.
     */
    public boolean effectIsOpen() {
        return action.mutates()
                && (outcome == Outcome.UNKNOWN
                        || (response != null && !response.acknowledged().committed()));
    }

    /** Returns the latest time at which this operation can take effect. There is no limit if its outcome is unknown. */
    public long latestEffectNanos() {
        return outcome == Outcome.UNKNOWN || effectIsOpen() ? Long.MAX_VALUE : returnedNanos;
    }

    /** Returns the indexes of the operations that a text mentions in the format of {@link #describe}. */
    public static Set<Integer> namedIn(String text) {
        return NAMED.matcher(text)
                .results()
                .map(found -> Integer.valueOf(found.group(1)))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Describes this operation in one line, with times in seconds since {@code originNanos}. */
    public String describe(long originNanos) {
        String said = switch (outcome) {
            case OK -> describeResponse();
            case FAIL -> "failed: " + error;
            case UNKNOWN -> "unknown: " + error;
        };
        return String.format(
                "#%d process %d on n%d %s -> %s [%.4f s .. %.4f s]",
                index,
                process,
                node,
                action,
                said,
                (invokedNanos - originNanos) / 1e9,
                (returnedNanos - originNanos) / 1e9);
    }

    private String describeResponse() {
        Response known = known();
        StringBuilder text = new StringBuilder("rev ").append(known.revision());
        if (action.mutates()) {
            text.append(known.succeeded() ? ", done" : ", not done");
            text.append(known.acknowledged().committed() ? "" : ", only accepted");
            text.append(
                    known.acknowledged().missing().isEmpty()
                            ? ""
                            : ", not by " + known.acknowledged().missing());
        }
        if (known.versions().size() == 1) {
            KeyVersion only = known.versions().get(0);
            text.append(", ")
                    .append(only.value())
                    .append(" (mod ")
                    .append(only.modRevision())
                    .append(')');
        } else if (!action.mutates() || !known.succeeded()) {
            text.append(", ").append(known.versions().size()).append(" keys");
        }
        return text.toString();
    }
}
