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

/** One output format. */
public sealed interface ResponsePrinter permits SimplePrinter, JsonPrinter, FieldsPrinter, TablePrinter {
    /** @param endpoint as the user wrote it */
    record EndpointStatus(String endpoint, StatusResponse status) {}

    /** @param endpoint as the user wrote it */
    record EndpointHash(String endpoint, HashKVResponse hash) {}

    /**
     * @param endpoint as the user wrote it
     * @param error empty if healthy
     */
    record EndpointHealth(String endpoint, boolean healthy, long tookNanos, String error) {}

    void get(OutputBuffer out, RangeResponse answer);

    void put(OutputBuffer out, PutResponse answer);

    void delete(OutputBuffer out, DeleteRangeResponse answer);

    void txn(OutputBuffer out, TxnResponse answer);

    void watch(OutputBuffer out, WatchResponse answer);

    void members(OutputBuffer out, MemberListResponse answer);

    void alarms(OutputBuffer out, AlarmResponse answer);

    /** Prints the result of a leadership transfer. */
    void moved(OutputBuffer out, long from, long to, MoveLeaderResponse answer);

    void status(OutputBuffer out, List<EndpointStatus> answers);

    void hashes(OutputBuffer out, List<EndpointHash> answers);

    void health(OutputBuffer out, List<EndpointHealth> answers);
}
