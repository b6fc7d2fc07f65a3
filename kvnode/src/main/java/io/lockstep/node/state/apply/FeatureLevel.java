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
    /** The level of the first release. Level 0 in a batch means the same. */
    public static final int FIRST = 1;

    /** The level from which a site keeps a list of its timelines. */
    public static final int TIMELINES = 3;

    /** The level from which a store records a random id for each term, and a standby inherits shared prefixes. */
    public static final int TERM_IDS = 4;

    /** The level from which the log is kept in segments, and the state keeps large values apart from their keys. */
    public static final int WRITTEN_ONCE = 4;

    /** The level from which history says who made each change and when, and the log can be archived. */
    public static final int STAMPS = 4;

    /** The level from which a full deduplication table evicts entries of the user who has the largest share of it. */
    public static final int WRITER_SHARES = 5;

    /** The level from which a member can change its peer address, and have several. */
    public static final int MOVES = 6;

    /** The level from which a restored or recovered cluster skips revisions without compacting its history. */
    public static final int GAPS = 7;

    /**
     * The highest level that this software can execute. It is raised once per release, with the first command that
     * needs it.
     */
    public static final int SUPPORTED = 7;

    private FeatureLevel() {}

    /** The lowest level at which members execute the command as this software does. */
    public static int neededBy(CommandOrBuilder command) {
        return CommandKind.of(command).featureLevel(command);
    }
}
