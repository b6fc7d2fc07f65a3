package io.lockstep.cli.output;

import io.lockstep.api.AlarmResponse;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.HashKVResponse;
import io.lockstep.api.Member;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.MoveLeaderResponse;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.StatusResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import java.util.List;

/**
 * The format {@code -w json}. Like etcdctl it uses the field names of Go's structs, which mix snake case and camel
 * case. Numbers are not quoted, bytes are base64, and zero values are omitted.
 *
 * @param hex whether {@code member list} prints ids in hexadecimal; etcdctl does that for no other command
 */
record JsonPrinter(boolean hex) implements ResponsePrinter {
    @Override
    public void get(OutputBuffer out, RangeResponse response) {
        out.line(range(response).toString());
    }

    @Override
    public void put(OutputBuffer out, PutResponse response) {
        out.line(put(response).toString());
    }

    @Override
    public void delete(OutputBuffer out, DeleteRangeResponse response) {
        out.line(delete(response).toString());
    }

    @Override
    public void txn(OutputBuffer out, TxnResponse response) {
        out.line(txn(response).toString());
    }

    /** For watches, etcdctl prints the field names of its Go client instead of those of the protobuf message. */
    @Override
    public void watch(OutputBuffer out, WatchResponse response) {
        out.line(new JsonObjectBuilder()
                .raw("Header", header(response.getHeader()))
                .raw("Events", JsonObjectBuilder.array(response.getEventsList(), JsonPrinter::event))
                .raw("CompactRevision", response.getCompactRevision())
                .raw("Canceled", response.getCanceled())
                .raw("Created", response.getCreated())
                .toString());
    }

    private static JsonObjectBuilder event(Event event) {
        JsonObjectBuilder json =
                new JsonObjectBuilder().number("type", event.getTypeValue()).raw("kv", keyValue(event.getKv()));
        return event.hasPrevKv() ? json.raw("prev_kv", keyValue(event.getPrevKv())) : json;
    }

    @Override
    public void members(OutputBuffer out, MemberListResponse response) {
        out.line(new JsonObjectBuilder()
                .raw("header", hex ? hexHeader(response.getHeader()) : header(response.getHeader()))
                .array("members", response.getMembersList(), member -> member(member, hex))
                .toString());
    }

    static JsonObjectBuilder member(Member member, boolean hex) {
        JsonObjectBuilder json = hex
                ? new JsonObjectBuilder().text("ID", GoStyleFormat.id(member.getID()))
                : new JsonObjectBuilder().unsigned("ID", member.getID());
        return json.text("name", member.getName())
                .texts("peerURLs", member.getPeerURLsList())
                // etcdctl spells this field differently when it prints ids in hexadecimal.
                .texts(hex ? "clientURLS" : "clientURLs", member.getClientURLsList())
                .flag("isLearner", member.getIsLearner());
    }

    @Override
    public void alarms(OutputBuffer out, AlarmResponse response) {
        out.line(withHeader(response.hasHeader(), response.getHeader())
                .array(
                        "alarms",
                        response.getAlarmsList(),
                        alarm -> new JsonObjectBuilder()
                                .unsigned("memberID", alarm.getMemberID())
                                .number("alarm", alarm.getAlarmValue()))
                .toString());
    }

    @Override
    public void moved(OutputBuffer out, long from, long to, MoveLeaderResponse response) {
        out.line(withHeader(response.hasHeader(), response.getHeader()).toString());
    }

    @Override
    public void status(OutputBuffer out, List<EndpointStatus> responses) {
        out.line(JsonObjectBuilder.array(
                responses,
                response -> new JsonObjectBuilder()
                        .text("Endpoint", response.endpoint())
                        .raw("Status", status(response.status()))));
    }

    @Override
    public void hashes(OutputBuffer out, List<EndpointHash> responses) {
        out.line(JsonObjectBuilder.array(
                responses,
                response -> new JsonObjectBuilder()
                        .text("Endpoint", response.endpoint())
                        .raw("HashKV", hash(response.hash()))));
    }

    @Override
    public void health(OutputBuffer out, List<EndpointHealth> responses) {
        out.line(JsonObjectBuilder.array(
                responses,
                response -> new JsonObjectBuilder()
                        .text("endpoint", response.endpoint())
                        .raw("health", Boolean.toString(response.healthy()))
                        .text("took", GoStyleFormat.duration(response.tookNanos()))
                        .text("error", response.error())));
    }

    private static JsonObjectBuilder status(StatusResponse status) {
        return withHeader(status.getHeader())
                .text("version", status.getVersion())
                .number("dbSize", status.getDbSize())
                .unsigned("leader", status.getLeader())
                .unsigned("raftIndex", status.getRaftIndex())
                .unsigned("raftTerm", status.getRaftTerm())
                .unsigned("raftAppliedIndex", status.getRaftAppliedIndex())
                .texts("errors", status.getErrorsList())
                .number("dbSizeInUse", status.getDbSizeInUse())
                .flag("isLearner", status.getIsLearner());
    }

    private static JsonObjectBuilder hash(HashKVResponse hash) {
        return withHeader(hash.getHeader())
                .number("hash", Integer.toUnsignedLong(hash.getHash()))
                .number("compact_revision", hash.getCompactRevision());
    }

    private static JsonObjectBuilder range(RangeResponse response) {
        return withHeader(response.hasHeader(), response.getHeader())
                .array("kvs", response.getKvsList(), JsonPrinter::keyValue)
                .flag("more", response.getMore())
                .number("count", response.getCount());
    }

    private static JsonObjectBuilder put(PutResponse response) {
        JsonObjectBuilder json = withHeader(response.hasHeader(), response.getHeader());
        return response.hasPrevKv() ? json.raw("prev_kv", keyValue(response.getPrevKv())) : json;
    }

    private static JsonObjectBuilder delete(DeleteRangeResponse response) {
        return withHeader(response.hasHeader(), response.getHeader())
                .number("deleted", response.getDeleted())
                .array("prev_kvs", response.getPrevKvsList(), JsonPrinter::keyValue);
    }

    private static JsonObjectBuilder txn(TxnResponse response) {
        return withHeader(response.hasHeader(), response.getHeader())
                .flag("succeeded", response.getSucceeded())
                .array("responses", response.getResponsesList(), JsonPrinter::response);
    }

    private static JsonObjectBuilder response(ResponseOp response) {
        JsonObjectBuilder inner = switch (response.getResponseCase()) {
            case RESPONSE_RANGE -> new JsonObjectBuilder().raw("response_range", range(response.getResponseRange()));
            case RESPONSE_PUT -> new JsonObjectBuilder().raw("response_put", put(response.getResponsePut()));
            case RESPONSE_DELETE_RANGE ->
                new JsonObjectBuilder().raw("response_delete_range", delete(response.getResponseDeleteRange()));
            case RESPONSE_TXN -> new JsonObjectBuilder().raw("response_txn", txn(response.getResponseTxn()));
            case RESPONSE_NOT_SET -> new JsonObjectBuilder();
        };
        return new JsonObjectBuilder().raw("Response", inner);
    }

    private static JsonObjectBuilder withHeader(boolean present, ResponseHeader header) {
        return present ? withHeader(header) : new JsonObjectBuilder();
    }

    static JsonObjectBuilder withHeader(ResponseHeader header) {
        return new JsonObjectBuilder().raw("header", header(header));
    }

    static JsonObjectBuilder header(ResponseHeader header) {
        return new JsonObjectBuilder()
                .unsigned("cluster_id", header.getClusterId())
                .unsigned("member_id", header.getMemberId())
                .number("revision", header.getRevision())
                .unsigned("raft_term", header.getRaftTerm());
    }

    private static JsonObjectBuilder hexHeader(ResponseHeader header) {
        return new JsonObjectBuilder()
                .text("cluster_id", GoStyleFormat.id(header.getClusterId()))
                .text("member_id", GoStyleFormat.id(header.getMemberId()))
                .number("revision", header.getRevision())
                .unsigned("raft_term", header.getRaftTerm());
    }

    static JsonObjectBuilder keyValue(KeyValue kv) {
        return new JsonObjectBuilder()
                .bytes("key", kv.getKey())
                .number("create_revision", kv.getCreateRevision())
                .number("mod_revision", kv.getModRevision())
                .number("version", kv.getVersion())
                .bytes("value", kv.getValue())
                .number("lease", kv.getLease());
    }
}
