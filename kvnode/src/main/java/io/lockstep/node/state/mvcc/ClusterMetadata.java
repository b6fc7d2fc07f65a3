package io.lockstep.node.state.mvcc;

import io.lockstep.api.AlarmMember;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.share.Share;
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
 * @param shares the shared prefixes, sorted by prefix
 */
public record ClusterMetadata(
        long clusterId,
        List<MemberRecord> members,
        Set<Long> gone,
        List<AlarmMember> alarms,
        SiteRecord site,
        List<Share> shares) {
    public ClusterMetadata {
        members = List.copyOf(members);
        gone = Set.copyOf(gone);
        alarms = List.copyOf(alarms);
        shares = List.copyOf(shares);
    }

    public ClusterMetadata withShares(List<Share> changed) {
        return new ClusterMetadata(clusterId, members, gone, alarms, site, changed);
    }
}
