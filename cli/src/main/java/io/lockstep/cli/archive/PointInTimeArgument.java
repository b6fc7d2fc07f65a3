package io.lockstep.cli.archive;

import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.HumanTimeParser;
import io.lockstep.node.archive.plan.RestoreTarget;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The value of an option such as {@code --at}: a time, a revision or "latest". Only {@link #target} needs the server's
 * classes.
 *
 * @param revision 0 unless the option gave a revision
 */
record PointInTimeArgument(@Nullable Instant time, long revision) {
    static final PointInTimeArgument LATEST = new PointInTimeArgument(null, 0);
    static final PointInTimeArgument START = new PointInTimeArgument(Instant.EPOCH, 0);

    static PointInTimeArgument of(String option, String argument) {
        String text = argument.strip();
        if (text.equalsIgnoreCase("latest")) {
            return LATEST;
        }
        return text.matches("[1-9]\\d{0,17}")
                ? new PointInTimeArgument(null, Long.parseLong(text))
                : new PointInTimeArgument(HumanTimeParser.of(option, argument), 0);
    }

    /** Reads {@code --since}. */
    static PointInTimeArgument since(@Nullable String argument) {
        PointInTimeArgument since = argument == null ? START : of("--since", argument);
        if (since.equals(LATEST)) {
            throw CommandFailed.usage("--since latest would select nothing: give a time or a revision");
        }
        return since;
    }

    /** Returns false for a time and a revision, because only the archive could compare those. */
    boolean isAfter(PointInTimeArgument other) {
        return (time != null && other.time != null)
                ? time.isAfter(other.time)
                : (other.revision > 0 && revision > other.revision);
    }

    RestoreTarget target() {
        return time != null
                ? RestoreTarget.time(time.toEpochMilli())
                : revision > 0 ? RestoreTarget.revision(revision) : RestoreTarget.LATEST;
    }
}
