package io.lockstep.cli.usage;

import io.lockstep.proto.time.TimestampFormat;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The value of an option that selects a point in the history: a time, or else a revision.
 *
 * @param revision 0 if there is a time
 */
public record TimeOrRevision(String option, @Nullable Instant time, long revision) {
    /** A number with a leading zero is not read as a revision, because it may be a time without its colon. */
    public static TimeOrRevision of(String option, String argument) {
        String text = argument.strip();
        if (text.matches("0|-\\d+")) {
            throw CommandFailed.usage("an empty store has revision 1: give " + option + " 1 or more");
        }
        return text.matches("[1-9]\\d{0,17}")
                ? new TimeOrRevision(option, null, Long.parseLong(text))
                : new TimeOrRevision(option, HumanTimeParser.of(option, argument), 0);
    }

    public String inWords() {
        return time == null ? "revision " + revision : TimestampFormat.of(time.toEpochMilli());
    }
}
