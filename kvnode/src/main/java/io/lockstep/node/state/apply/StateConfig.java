package io.lockstep.node.state.apply;

import io.lockstep.proto.log.MemberRecord;
import java.nio.file.Path;
import java.util.List;

/**
 * How to open a state.
 *
 * @param directory the state's directory, which is created if absent
 * @param bootId a random number, drawn at each start of the node. Results are reported only for commands with this
 * member id and boot id
 * @param initialMembers the initial member list; used for a new state only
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
