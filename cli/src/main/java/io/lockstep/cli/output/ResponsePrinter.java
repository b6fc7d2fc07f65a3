package io.lockstep.cli.output;

import io.lockstep.api.AlarmResponse;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.HashKVResponse;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.MoveLeaderResponse;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.StatusResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchResponse;
import java.util.List;

/** One output format. By default, a method refuses its kind of response. */
public sealed interface ResponsePrinter
        permits SimplePrinter, JsonPrinter, FieldsPrinter, TablePrinter, ProtobufPrinter {
    /** @param endpoint as the user wrote it */
    record EndpointStatus(String endpoint, StatusResponse status) {}

    /** @param endpoint as the user wrote it */
    record EndpointHash(String endpoint, HashKVResponse hash) {}

    /**
     * @param endpoint as the user wrote it
     * @param error empty if healthy
     */
    record EndpointHealth(String endpoint, boolean healthy, long tookNanos, String error) {}

    default void get(OutputBuffer out, RangeResponse response) {
        throw new UnsupportedOutputFormat();
    }

    default void put(OutputBuffer out, PutResponse response) {
        throw new UnsupportedOutputFormat();
    }

    default void delete(OutputBuffer out, DeleteRangeResponse response) {
        throw new UnsupportedOutputFormat();
    }

    default void txn(OutputBuffer out, TxnResponse response) {
        throw new UnsupportedOutputFormat();
    }

    default void watch(OutputBuffer out, WatchResponse response) {
        throw new UnsupportedOutputFormat();
    }

    default void members(OutputBuffer out, MemberListResponse response) {
        throw new UnsupportedOutputFormat();
    }

    default void alarms(OutputBuffer out, AlarmResponse response) {
        throw new UnsupportedOutputFormat();
    }

    /** Prints the result of a leadership transfer. */
    default void moved(OutputBuffer out, long from, long to, MoveLeaderResponse response) {
        throw new UnsupportedOutputFormat();
    }

    default void status(OutputBuffer out, List<EndpointStatus> responses) {
        throw new UnsupportedOutputFormat();
    }

    default void hashes(OutputBuffer out, List<EndpointHash> responses) {
        throw new UnsupportedOutputFormat();
    }

    default void health(OutputBuffer out, List<EndpointHealth> responses) {
        throw new UnsupportedOutputFormat();
    }
}
