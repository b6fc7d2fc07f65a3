package io.lockstep.console.consistency;

import io.lockstep.console.data.DisplayBytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One call and its outcome, as a line of the page's list of calls.
 *
 * @param action such as "stale read"
 * @param failure null if the call succeeded
 * @param result null if the call failed
 */
public record TimedCallResult(
        String member,
        String action,
        String key,
        double timeMillis,
        double latencyMillis,
        @Nullable Result result,
        @Nullable Failure failure,
        CodeSnippet recipe) {

    /**
     * @param value null if the key does not exist
     * @param stalenessMillis the proven bound; null for a write, or if the member has proven none
     */
    public record Result(
            @Nullable DisplayBytes value,
            long revision,
            @Nullable Double stalenessMillis) {}

    /** @param unknown whether a write may have happened all the same */
    public record Failure(String reason, boolean unknown) {}

    /** Whether the call succeeded with this value, or with no value for null. */
    public boolean has(@Nullable String value) {
        return result != null
                && Objects.equals(result.value() == null ? null : result.value().text(), value);
    }
}
