package io.lockstep.client.internal.keys;

import io.grpc.Status;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.proto.history.HistoryGrpc;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.history.RevisionAtResponse;
import io.lockstep.proto.time.TimestampFormat;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** Asks the cluster which revision it had at a time. */
public final class RevisionAtTimeLookup {
    private RevisionAtTimeLookup() {}

    /** Sends this machine's time along, because the member that answers may be the one whose clock is wrong. */
    public static CompletableFuture<Long> revisionAt(RpcCaller caller, Instant time) {
        RevisionAtRequest request = RevisionAtRequest.newBuilder()
                .setTimeMillis(time.toEpochMilli())
                .setNowMillis(System.currentTimeMillis())
                .build();
        return Futures.map(send(caller, request), RevisionAtResponse::getRevision);
    }

    /** Completes with a response that has a revision or candidates. Fails if the history does not reach back so far. */
    public static CompletableFuture<RevisionAtResponse> send(RpcCaller caller, RevisionAtRequest request) {
        boolean isNear = request.getSerializable() || request.hasMaxStalenessMillis() || request.getMinRevision() > 0;
        return Futures.map(caller.read(HistoryGrpc.getRevisionAtMethod(), request, isNear), response -> {
            if (response.getRevision() == 0 && response.getCandidatesCount() == 0) {
                throw caller.refusal(
                        Status.Code.OUT_OF_RANGE,
                        "the history does not reach back to " + TimestampFormat.of(request.getTimeMillis())
                                + (response.getNextMillis() == 0
                                        ? ": it has no change with a known time"
                                        : ": its first known time is " + TimestampFormat.of(response.getNextMillis())));
            }
            return response;
        });
    }
}
