package io.lockstep.node.rpc.kv;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.concurrent.CompletableFuture;

/**
 * Refuses requests that need feature level 3 until the cluster uses that level. A client's write must never raise the
 * level, because that rules out a downgrade to the previous release.
 */
public final class UpgradeFinishedCheck {
    private final NodeServices services;

    public UpgradeFinishedCheck(NodeServices services) {
        this.services = services;
    }

    /**
     * Completes if this site leads and has a timeline, which proves that it uses feature level 3. A member that lags
     * catches up before it refuses.
     */
    public CompletableFuture<?> afterUpgrade(RpcCall call) {
        if (hasTimeline()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<?> caughtUp = services.readGate().awaitCluster(call.deadlineNanos());
        call.propagateCancellationTo(caughtUp);
        return caughtUp.thenCompose(there -> services.sites().beginTimeline()).thenRun(() -> {
            if (!hasTimeline()) {
                throw new KvException.Rejected(KvError.UPGRADE_UNFINISHED);
            }
        });
    }

    private boolean hasTimeline() {
        SiteRecord site = services.status().site();
        SiteRefusal.requireLeading(site);
        return TimelineLists.newestId(site.getTimelinesList()) != 0;
    }
}
