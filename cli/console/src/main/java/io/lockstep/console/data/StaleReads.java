package io.lockstep.console.data;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;

/**
 * The page browses with stale reads, so that it works without a majority. It shows the proven staleness, and a change
 * is conditional on the revision that was read.
 */
final class StaleReads {
    private StaleReads() {}

    static RangeRequest.Builder of(KeyRange range) {
        return RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setSerializable(true);
    }

    static RangeResponse send(KvClient client, RangeRequest.Builder request) {
        return InterruptibleWait.await(client.raw().range(request.build()));
    }
}
