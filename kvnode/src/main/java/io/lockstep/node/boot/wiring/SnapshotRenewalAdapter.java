package io.lockstep.node.boot.wiring;

import io.lockstep.node.raft.Snapshots;
import io.lockstep.node.serve.upkeep.SnapshotRenewal;
import io.lockstep.node.state.apply.ReplicatedState;
import java.util.LongSummaryStatistics;

/**
 * Measures the snapshot, the state and the log for {@link SnapshotRenewal}, and takes the snapshots that it asks for.
 *
 * @param keepsLogShort see {@link PartConfigs#keepsLogShort}
 */
record SnapshotRenewalAdapter(ReplicatedState state, Snapshots snapshots, boolean keepsLogShort) {
    SnapshotRenewal.Sizes sizes() {
        LongSummaryStatistics files = snapshots.newestFiles();
        return new SnapshotRenewal.Sizes(
                new SnapshotRenewal.Size(files.getCount(), files.getSum()),
                new SnapshotRenewal.Size(state.tables(), state.sizes().totalBytes()),
                keepsLogShort ? snapshots.laterLogBytes() : 0);
    }

    void renew(SnapshotRenewal.Cause cause) {
        if (cause == SnapshotRenewal.Cause.LONG_LOG) {
            snapshots.saveEarly();
        } else {
            var unused = snapshots.renew();
        }
    }
}
