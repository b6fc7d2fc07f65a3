package io.lockstep.node.apply;

import io.lockstep.proto.log.MemberRecord;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Which commands may go into the log: those that every member can execute. {@link FeatureLevel} explains levels.
 *
 * @param inUse the highest level that a command in the log has needed so far. It never falls. While it is 1, members
 *     can go back to the first release
 * @param members all members, each with the level that it has published
 */
public record ClusterLevel(int inUse, List<MemberRecord> members) {
    public ClusterLevel {
        members = List.copyOf(members);
    }

    /** Whether a command that needs this level may be proposed. Every member can execute the level in use, or it could not have joined. */
    public boolean allows(int level) {
        return level <= inUse || members.stream().allMatch(member -> executes(member, level));
    }

    private static boolean executes(MemberRecord member, int level) {
        return Integer.compareUnsigned(member.getMaxFeatureLevel(), level) >= 0;
    }

    /** Whether a member that has started can't execute this level. */
    public boolean hasStartedWithout(int level) {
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
                .map(ClusterLevel::describe)
                .collect(Collectors.joining(", "));
    }

    private static String describe(MemberRecord member) {
        String id = Long.toHexString(member.getMemberId());
        return member.getName().isEmpty()
                ? id + " (has not started)"
                : member.getName() + " (" + id + ", runs " + member.getProductVersion() + ")";
    }
}
