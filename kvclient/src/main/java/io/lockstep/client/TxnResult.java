package io.lockstep.client;

import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnResponse;
import java.util.List;
import java.util.stream.Stream;

/**
 * The outcome of a transaction.
 *
 * @param succeeded whether the conditions held, so that the steps of {@link Txn#then} ran
 * @param reads the results of the {@link Op#get(String)} steps that ran, in their order
 * @param acked the revision of the transaction's writes, if it changed something
 */
public record TxnResult(boolean succeeded, List<Found> reads, Acked acked) {
    public TxnResult {
        reads = List.copyOf(reads);
    }

    /** Converts the response to a transaction. */
    public static TxnResult of(TxnResponse response) {
        List<Found> reads = reads(response)
                .map(read -> Found.of(read, response.getHeader()))
                .toList();
        return new TxnResult(response.getSucceeded(), reads, Acked.of(response));
    }

    private static Stream<RangeResponse> reads(TxnResponse response) {
        return response.getResponsesList().stream().flatMap(step -> switch (step.getResponseCase()) {
            case RESPONSE_RANGE -> Stream.of(step.getResponseRange());
            case RESPONSE_TXN -> reads(step.getResponseTxn());
            case RESPONSE_PUT, RESPONSE_DELETE_RANGE, RESPONSE_NOT_SET -> Stream.empty();
        });
    }
}
