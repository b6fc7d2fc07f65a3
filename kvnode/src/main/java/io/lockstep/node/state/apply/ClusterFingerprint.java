package io.lockstep.node.state.apply;

import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.MemberRecord;
import java.util.List;

/**
 * The feature level, the members, the state of auth and the site's epoch. A batch that changes any of them is flushed
 * soon: see {@link MemtableFlushPolicy.Batch#changesCluster}.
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
