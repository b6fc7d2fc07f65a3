package io.lockstep.node.state.apply;

import io.lockstep.proto.log.MemberRecord;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Decides which commands may be proposed. A command may be proposed only if every member supports the
 * {@link FeatureLevel} that the command needs.
 *
 * @param inUse the highest level that any command in the log has needed so far. It never decreases. Members can
 *     be downgraded to the previous release as long as that supports it
 * @param members all members, each with the highest level that it has reported to support
 */
public record ClusterFeatureLevel(int inUse, List<MemberRecord> members) {
    public ClusterFeatureLevel {
        members = List.copyOf(members);
    }

    /**
     * Whether a command that needs this level may be proposed. The floor and the level in use are always allowed,
     * because a member that can't execute them is refused.
     */
    public boolean allows(int level) {
        return level <= Math.max(inUse, FeatureLevel.FLOOR)
                || members.stream().allMatch(member -> executes(member, level));
    }

    private static boolean executes(MemberRecord member, int level) {
        return Integer.compareUnsigned(member.getMaxFeatureLevel(), level) >= 0;
    }

    /**
     * Returns the level that a leader writes at least into each entry. A cluster has no release to go back to that is
     * older than the one which bootstrapped it, so it uses that release's level from its first entry on.
     *
     * @param bootstrapLevel the level of the release with which the leader bootstrapped the cluster; 0 if it did not
     */
    public int minimum(int bootstrapLevel) {
        int wanted = Math.min(bootstrapLevel, FeatureLevel.SUPPORTED);
        return wanted <= FeatureLevel.FLOOR || hasStartedWithout(wanted) ? FeatureLevel.FLOOR : wanted;
    }

    private boolean hasStartedWithout(int level) {
        return members.stream().anyMatch(member -> member.getMaxFeatureLevel() != 0 && !executes(member, level));
    }

    /** The highest level that {@link #allows} accepts and this software knows. */
    public int known() {
        int level = FeatureLevel.SUPPORTED;
        while (level > inUse && !allows(level)) {
            level--;
        }
        return level;
    }

    /** Names the members that can't execute this level, for an error message. */
    public String missing(int level) {
        return members.stream()
                .filter(member -> !executes(member, level))
                .map(ClusterFeatureLevel::describe)
                .collect(Collectors.joining(", "));
    }

    private static String describe(MemberRecord member) {
        String id = Long.toHexString(member.getMemberId());
        return member.getName().isEmpty()
                ? id + " (has not started)"
                : member.getName() + " (" + id + ", runs " + member.getProductVersion() + ")";
    }
}
