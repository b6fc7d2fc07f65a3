package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.ObjectName;
import io.lockstep.proto.time.TimestampFormat;

/**
 * The point in an archive that the user asks for: a time, a revision, or the latest state. Its text is a valid value of
 * {@code --at}.
 */
public record RestoreTarget(Kind kind, long value) {
    /** The end of the log, whatever its time. */
    public static final RestoreTarget LATEST = new RestoreTarget(Kind.LATEST, 0);

    public enum Kind {
        TIME,
        REVISION,
        LATEST
    }

    public static RestoreTarget time(long millis) {
        return new RestoreTarget(Kind.TIME, millis);
    }

    public static RestoreTarget revision(long revision) {
        return new RestoreTarget(Kind.REVISION, revision);
    }

    /** Whether the object is later than this target, according to its name. */
    boolean isBefore(ObjectName name) {
        return kind != Kind.LATEST && value < (kind == Kind.TIME ? name.millis() : name.revision());
    }

    /** Whether the object is earlier than this target, according to its name. */
    boolean isAfter(ObjectName name) {
        return kind == Kind.LATEST || value > (kind == Kind.TIME ? name.millis() : name.revision());
    }

    String inWords() {
        return (kind == Kind.REVISION ? "revision " : "") + this;
    }

    @Override
    public String toString() {
        return switch (kind) {
            case TIME -> TimestampFormat.of(value);
            case REVISION -> Long.toString(value);
            case LATEST -> "latest";
        };
    }
}
