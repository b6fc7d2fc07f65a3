package io.lockstep.node.state.apply;

import io.lockstep.proto.log.MemberRecord;
import java.nio.file.Path;
import java.util.List;

/**
 * The settings with which a {@code ReplicatedState} is opened.
 *
 * @param directory the state's directory, which is created if absent
 * @param bootId a random number that is generated at each start of the node. Results are reported only for commands
 *     that were proposed with this member id and this boot id
 * @param initialMembers the initial member list, which is used only when a new state is created
 */
public record StateConfig(
        Path directory,
        long clusterId,
        long memberId,
        long bootId,
        List<MemberRecord> initialMembers,
        StateLimits limits) {
    public StateConfig {
        initialMembers = List.copyOf(initialMembers);
    }
}
