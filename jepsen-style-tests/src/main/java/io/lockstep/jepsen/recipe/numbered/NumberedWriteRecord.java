package io.lockstep.jepsen.recipe.numbered;

import com.google.gson.annotations.SerializedName;
import io.lockstep.jepsen.history.Outcome;

/**
 * One numbered write. A put stores its number in the key {@code USER/put}, and an addition adds it to {@code USER/sum},
 * so the log of changes shows each execution.
 *
 * @param user the prefix of the user's keys
 * @param number counts the user's writes from 1, in the order in which they were started
 * @param response the value that the write has replaced, which is 0 for none; or the error
 */
public record NumberedWriteRecord(
        String user,
        long number,
        Outcome outcome,
        @SerializedName("answer") String response,
        long startNanos) {
    static final String PUT = "/put";
    static final String SUM = "/sum";
}
