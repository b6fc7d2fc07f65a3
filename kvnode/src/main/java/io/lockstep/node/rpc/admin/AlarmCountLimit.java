package io.lockstep.node.rpc.admin;

import io.lockstep.api.AlarmRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.limit.GrowthInFlight;
import io.lockstep.node.serve.members.NodeStatus;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Bounds the alarms that clients raise. As in etcd, an alarm may name any id. But every member holds all alarms, and
 * looks through them for each read and write. The members' own alarms don't pass through here. Any thread may call.
 */
final class AlarmCountLimit {
    private static final int MAX_ALARMS = 1_000;

    private final NodeStatus status;
    private final GrowthInFlight inFlight = new GrowthInFlight();

    AlarmCountLimit(NodeStatus status) {
        this.status = status;
    }

    /** @throws KvException.Rejected TOO_MANY_ALARMS, instead of starting the write */
    <R> CompletableFuture<R> admit(AlarmRequest request, Supplier<CompletableFuture<R>> write) {
        if (request.getAction() != AlarmRequest.AlarmAction.ACTIVATE) {
            return write.get();
        }
        return inFlight.during(1, () -> {
            if (status.alarms().size() + inFlight.get() > MAX_ALARMS) {
                throw new KvException.Rejected(
                        KvError.TOO_MANY_ALARMS,
                        "at most " + MAX_ALARMS + " may be raised; clear them with \"kv alarm disarm\"");
            }
            return write.get();
        });
    }
}
