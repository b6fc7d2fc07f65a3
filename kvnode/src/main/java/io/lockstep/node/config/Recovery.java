package io.lockstep.node.config;

/**
 * How a node recovers from lost disks. See docs/operate/recovery.md.
 *
 * @param forceNewCluster whether this member starts as a single-member cluster, keeping everything in its log
 * @param replaceLostMembers whether a member that starts with an empty data directory is replaced by a new member with
 *     the same name and address. It must be set on that member and on the member that it contacts
 */
public record Recovery(boolean forceNewCluster, boolean replaceLostMembers) {
    /** No automatic recovery: the operator handles a lost disk. */
    public static final Recovery NONE = new Recovery(false, false);
}
