package io.lockstep.node.boot.wiring;

import io.lockstep.node.raft.snapshot.SnapshotCoordinator;
import io.lockstep.node.serve.upkeep.EarlySnapshotTrigger;
import io.lockstep.node.state.apply.ReplicatedState;
import java.util.LongSummaryStatistics;

/**
 * Measures the snapshot, the state and the log for {@link EarlySnapshotTrigger}, and takes the snapshots that it asks for.
 *
 * @param keepsLogShort see {@link ComponentConfigs#keepsLogShort}
 */
record SnapshotRenewalAdapter(ReplicatedState state, SnapshotCoordinator snapshots, boolean keepsLogShort) {
    EarlySnapshotTrigger.Sizes sizes() {
        LongSummaryStatistics files = snapshots.newestFiles();
        return new EarlySnapshotTrigger.Sizes(
                new EarlySnapshotTrigger.Size(files.getCount(), files.getSum()),
                new EarlySnapshotTrigger.Size(state.tables(), state.sizes().totalBytes()),
                keepsLogShort ? snapshots.laterLogBytes() : 0);
    }

    void renew(EarlySnapshotTrigger.Cause cause) {
        if (cause == EarlySnapshotTrigger.Cause.LONG_LOG) {
            snapshots.saveEarly();
        } else {
            snapshots.renew();
        }
    }
}
