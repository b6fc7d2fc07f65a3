package io.lockstep.node.state.apply;

import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.MemberRecord;
import java.util.List;

/**
 * Captures the feature level, the member list, the authentication state and the site's epoch, so that a change to any
 * of them can be detected. A batch that changes one of them is flushed to disk soon; see
 * {@link MemtableFlushPolicy.Batch#changesCluster}.
 */
record ClusterFingerprint(int level, List<MemberRecord> members, boolean hasAuth, long authRevision, long epoch) {
    static ClusterFingerprint of(ClusterFeatureLevel level, ReadView view) {
        return new ClusterFingerprint(
                level.inUse(),
                view.members(),
                view.permissions().enabled(),
                view.permissions().revision(),
                view.site().getEpoch());
    }
}
