package io.lockstep.node.config;

/**
 * What a node may do after disks were lost. See docs/operate/recovery.md.
 *
 * @param forceNewCluster whether this member becomes a cluster of one at its start, with all that its log holds
 * @param replaceLostMembers whether a member that starts with an empty data directory is replaced by a new member under
 *     the same name and address. Both that member and the one that it asks need this
 */
public record Recovery(boolean forceNewCluster, boolean replaceLostMembers) {
    /** Recovery is left to the operator. */
    public static final Recovery NONE = new Recovery(false, false);
}
