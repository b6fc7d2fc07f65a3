package io.lockstep.node.datadir.directory;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.state.apply.ApplyListener;
import io.lockstep.node.state.apply.OfflineStateSummary;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.apply.StateConfig;
import io.lockstep.node.state.apply.StateLimits;
import io.lockstep.proto.site.SiteRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Says what will not work at once in a cluster that starts from a restored or recovered state. */
public final class RestoreWarnings {
    private RestoreWarnings() {}

    /** Opens the state of a data directory that a restore has just made. */
    public static List<String> of(Path directory, long quotaBytes) {
        Path path = DataDirEntry.STATE.in(directory);
        long clusterId = OfflineStateSummary.in(path).orElseThrow().clusterId();
        try (ReplicatedState state = ReplicatedState.open(
                new StateConfig(path, clusterId, 0, 0, List.of(), StateLimits.defaults()), ApplyListener.NONE)) {
            return of(state, quotaBytes);
        }
    }

    /** @param quotaBytes 0 for none */
    static List<String> of(ReplicatedState state, long quotaBytes) {
        List<String> lines = new ArrayList<>();
        if (!state.shares().isEmpty() && state.site().getRole() != SiteRecord.Role.FOLLOWS) {
            lines.add("the links of the shared prefixes are off, so that this copy does not change the other sites:"
                    + " \"kv site heal\" turns them on");
        }
        long bytes = state.sizes().totalBytes();
        if (quotaBytes > 0 && bytes >= quotaBytes) {
            lines.add("the data takes " + bytes + " bytes, and --quota-backend-bytes is " + quotaBytes
                    + ": raise it before the start, or the cluster will refuse writes");
        }
        return lines;
    }
}
