package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.once.IdempotencyKeyPrefixes;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads a range so that idempotency keys, which a keyspace hides, neither use up the limit nor raise the count. */
record VisibleRangeReader(KeyspaceBackend backend, RangeRequest request) {
    /** Where the idempotency keys are, unless the writer's role is limited to a part of the keyspace. */
    private static final KeyRange HIDDEN = KeyRange.prefix(IdempotencyKeyPrefixes.idempotencyPrefix(ByteString.EMPTY));

    CompletableFuture<Found> read() {
        return read(request.getLimit());
    }

    /** The limit doubles with each repetition, so they end at the latest when it covers the range. */
    private CompletableFuture<Found> read(long limit) {
        CompletableFuture<RangeResponse> call =
                backend.range(request.toBuilder().setLimit(limit).build());
        return Futures.cancelling(call, call.thenCompose(response -> {
            Found found = Found.of(response);
            int shown = found.keyValues().size();
            if (response.getMore() && shown < response.getKvsCount() && shown < request.getLimit()) {
                return read(2 * limit);
            }
            List<KeyValue> keys = limit > request.getLimit()
                    ? found.keyValues().stream().limit(request.getLimit()).toList()
                    : found.keyValues();
            return count(response, found).thenApply(count -> new Found(keys, count, found.served()));
        }));
    }

    private CompletableFuture<Long> count(RangeResponse response, Found found) {
        boolean isPartial = request.getCountOnly() || response.getMore();
        if (!isPartial || !coversHiddenKeys()) {
            return CompletableFuture.completedFuture(found.count());
        }
        RangeRequest hidden = request.toBuilder()
                .setKey(HIDDEN.key())
                .setRangeEnd(HIDDEN.end())
                .setCountOnly(true)
                .setRevision(
                        request.getRevision() > 0
                                ? request.getRevision()
                                : response.getHeader().getRevision())
                .build();
        return backend.range(hidden)
                .thenApply(counted -> Math.min(found.count(), response.getCount() - counted.getCount()));
    }

    private boolean coversHiddenKeys() {
        return request.getRangeEnd().equals(KeyRange.from(ByteString.EMPTY).end())
                && ByteString.unsignedLexicographicalComparator().compare(request.getKey(), HIDDEN.key()) <= 0;
    }
}
