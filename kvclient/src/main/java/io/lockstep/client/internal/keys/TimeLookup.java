package io.lockstep.client.internal.keys;

import io.grpc.Status;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.proto.history.HistoryGrpc;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.time.Times;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** Asks the cluster which revision it had at a time. */
public final class TimeLookup {
    private TimeLookup() {}

    public static CompletableFuture<Long> revisionAt(Caller caller, Instant time) {
        RevisionAtRequest request = RevisionAtRequest.newBuilder()
                .setTimeMillis(time.toEpochMilli())
                .build();
        return Futures.map(caller.read(HistoryGrpc.getRevisionAtMethod(), request), answer -> {
            if (answer.getRevision() == 0) {
                throw caller.refusal(
                        Status.Code.OUT_OF_RANGE,
                        "the history does not reach back to " + Times.of(time.toEpochMilli())
                                + (answer.getNextMillis() == 0
                                        ? ": it has no change with a known time"
                                        : ": its first known time is " + Times.of(answer.getNextMillis())));
            }
            return answer.getRevision();
        });
    }
}
