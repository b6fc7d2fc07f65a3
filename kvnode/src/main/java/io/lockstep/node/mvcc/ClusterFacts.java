package io.lockstep.node.mvcc;

import io.lockstep.api.AlarmMember;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;
import java.util.Set;

/**
 * The part of the replicated state that describes the cluster itself.
 *
 * @param members the members, sorted by unsigned id
 * @param gone the ids of removed members
 * @param alarms the raised alarms, sorted by kind and then by unsigned member id
 * @param site whether this cluster leads or follows another site
 */
public record ClusterFacts(List<MemberRecord> members, Set<Long> gone, List<AlarmMember> alarms, SiteRecord site) {
    public ClusterFacts {
        members = List.copyOf(members);
        gone = Set.copyOf(gone);
        alarms = List.copyOf(alarms);
    }
}
