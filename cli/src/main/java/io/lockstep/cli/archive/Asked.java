package io.lockstep.cli.archive;

import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.When;
import io.lockstep.node.archive.plan.Moment;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The value of an option such as {@code --at}: a time, a revision or "latest". Only {@link #moment} needs the server's
 * classes.
 *
 * @param revision 0 unless the option gave a revision
 */
record Asked(@Nullable Instant time, long revision) {
    static final Asked LATEST = new Asked(null, 0);
    static final Asked START = new Asked(Instant.EPOCH, 0);

    static Asked of(String option, String argument) {
        String text = argument.strip();
        if (text.equalsIgnoreCase("latest")) {
            return LATEST;
        }
        return text.matches("[1-9]\\d{0,17}")
                ? new Asked(null, Long.parseLong(text))
                : new Asked(When.of(option, argument), 0);
    }

    /** Reads {@code --since}. */
    static Asked since(@Nullable String argument) {
        Asked since = argument == null ? START : of("--since", argument);
        if (since.equals(LATEST)) {
            throw CommandFailed.usage("--since latest would select nothing: give a time or a revision");
        }
        return since;
    }

    /** Returns false for a time and a revision, because only the archive could compare those. */
    boolean isAfter(Asked other) {
        return (time != null && other.time != null)
                ? time.isAfter(other.time)
                : (other.revision > 0 && revision > other.revision);
    }

    Moment moment() {
        return time != null
                ? Moment.time(time.toEpochMilli())
                : revision > 0 ? Moment.revision(revision) : Moment.LATEST;
    }
}
