package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.Name;
import io.lockstep.proto.time.Times;

/**
 * The point in an archive that the user asks for: a time, a revision, or the latest state. Its text is what
 * {@code --at} takes.
 */
public record Moment(Kind kind, long value) {
    /** The end of the log, whatever its time. */
    public static final Moment LATEST = new Moment(Kind.LATEST, 0);

    public enum Kind {
        TIME,
        REVISION,
        LATEST
    }

    public static Moment time(long millis) {
        return new Moment(Kind.TIME, millis);
    }

    public static Moment revision(long revision) {
        return new Moment(Kind.REVISION, revision);
    }

    /** Whether the object is later than this target, according to its name. */
    boolean isBefore(Name name) {
        return kind != Kind.LATEST && value < (kind == Kind.TIME ? name.millis() : name.revision());
    }

    String inWords() {
        return (kind == Kind.REVISION ? "revision " : "") + this;
    }

    @Override
    public String toString() {
        return switch (kind) {
            case TIME -> Times.of(value);
            case REVISION -> Long.toString(value);
            case LATEST -> "latest";
        };
    }
}
