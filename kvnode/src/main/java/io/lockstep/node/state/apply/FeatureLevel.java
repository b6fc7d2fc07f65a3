package io.lockstep.node.state.apply;

import io.lockstep.proto.log.CommandOrBuilder;

/**
 * Defines the feature levels. A feature level is a number that says which release a member must run, at a minimum, to
 * execute a command.
 *
 * <p>During an upgrade, members of two different releases execute the same log, and must reach the same state. A
 * command therefore needs a higher level if an older release would execute it differently, or could not execute it at
 * all. Such a command enters the log only after every member has reported that it supports that level; see
 * {@link ClusterFeatureLevel}. {@link CommandKind} specifies which level each command needs.
 */
public final class FeatureLevel {
    /** The level of an empty state. Level 0 in a batch means the same. */
    public static final int FIRST = 1;

    /**
     * The lowest level at which a cluster serves: that of the previous release. A leader writes at least this level into
     * every entry, so its first entry raises a lower level. That needs only a majority, and is safe because members
     * refuse peers whose release lacks this level. Lower levels occur only in stored data: see {@link ExecutionRules}.
     */
    public static final int FLOOR = 7;

    /** The level from which a restored or recovered cluster skips revisions without compacting its history. */
    public static final int GAPS = 7;

    /** The level from which a restored cluster jumps in units of 10 µs; see {@link RevisionJump}. */
    public static final int SHORT_JUMPS = 8;

    /**
     * The highest level that this software can execute. It is raised once per release, with the first command that
     * needs it. Until then it equals the floor.
     */
    public static final int SUPPORTED = 8;

    private FeatureLevel() {}

    /** The lowest level at which members execute the command as this software does. */
    public static int neededBy(CommandOrBuilder command) {
        return CommandKind.of(command).featureLevel(command);
    }
}
