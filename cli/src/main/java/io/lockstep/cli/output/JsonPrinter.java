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
    public void get(OutputBuffer out, RangeResponse answer) {
        out.line(range(answer).toString());
    }

    @Override
    public void put(OutputBuffer out, PutResponse answer) {
        out.line(put(answer).toString());
    }

    @Override
    public void delete(OutputBuffer out, DeleteRangeResponse answer) {
        out.line(delete(answer).toString());
    }

    @Override
    public void txn(OutputBuffer out, TxnResponse answer) {
        out.line(txn(answer).toString());
    }

    /** For watches, etcdctl prints the field names of its Go client instead of those of the protobuf message. */
    @Override
    public void watch(OutputBuffer out, WatchResponse answer) {
        out.line(new JsonObjectBuilder()
                .raw("Header", header(answer.getHeader()))
                .raw("Events", JsonObjectBuilder.array(answer.getEventsList(), JsonPrinter::event))
                .raw("CompactRevision", answer.getCompactRevision())
                .raw("Canceled", answer.getCanceled())
                .raw("Created", answer.getCreated())
                .toString());
    }

    private static JsonObjectBuilder event(Event event) {
        JsonObjectBuilder json =
                new JsonObjectBuilder().number("type", event.getTypeValue()).raw("kv", keyValue(event.getKv()));
        return event.hasPrevKv() ? json.raw("prev_kv", keyValue(event.getPrevKv())) : json;
    }

    @Override
    public void members(OutputBuffer out, MemberListResponse answer) {
        out.line(new JsonObjectBuilder()
                .raw("header", hex ? hexHeader(answer.getHeader()) : header(answer.getHeader()))
                .array("members", answer.getMembersList(), member -> member(member, hex))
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
    public void alarms(OutputBuffer out, AlarmResponse answer) {
        out.line(withHeader(answer.hasHeader(), answer.getHeader())
                .array(
                        "alarms",
                        answer.getAlarmsList(),
                        alarm -> new JsonObjectBuilder()
                                .unsigned("memberID", alarm.getMemberID())
                                .number("alarm", alarm.getAlarmValue()))
                .toString());
    }

    @Override
    public void moved(OutputBuffer out, long from, long to, MoveLeaderResponse answer) {
        out.line(withHeader(answer.hasHeader(), answer.getHeader()).toString());
    }

    @Override
    public void status(OutputBuffer out, List<EndpointStatus> answers) {
        out.line(JsonObjectBuilder.array(
                answers,
                answer -> new JsonObjectBuilder()
                        .text("Endpoint", answer.endpoint())
                        .raw("Status", status(answer.status()))));
    }

    @Override
    public void hashes(OutputBuffer out, List<EndpointHash> answers) {
        out.line(JsonObjectBuilder.array(
                answers,
                answer -> new JsonObjectBuilder()
                        .text("Endpoint", answer.endpoint())
                        .raw("HashKV", hash(answer.hash()))));
    }

    @Override
    public void health(OutputBuffer out, List<EndpointHealth> answers) {
        out.line(JsonObjectBuilder.array(
                answers,
                answer -> new JsonObjectBuilder()
                        .text("endpoint", answer.endpoint())
                        .raw("health", Boolean.toString(answer.healthy()))
                        .text("took", GoStyleFormat.duration(answer.tookNanos()))
                        .text("error", answer.error())));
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

    private static JsonObjectBuilder range(RangeResponse answer) {
        return withHeader(answer.hasHeader(), answer.getHeader())
                .array("kvs", answer.getKvsList(), JsonPrinter::keyValue)
                .flag("more", answer.getMore())
                .number("count", answer.getCount());
    }

    private static JsonObjectBuilder put(PutResponse answer) {
        JsonObjectBuilder json = withHeader(answer.hasHeader(), answer.getHeader());
        return answer.hasPrevKv() ? json.raw("prev_kv", keyValue(answer.getPrevKv())) : json;
    }

    private static JsonObjectBuilder delete(DeleteRangeResponse answer) {
        return withHeader(answer.hasHeader(), answer.getHeader())
                .number("deleted", answer.getDeleted())
                .array("prev_kvs", answer.getPrevKvsList(), JsonPrinter::keyValue);
    }

    private static JsonObjectBuilder txn(TxnResponse answer) {
        return withHeader(answer.hasHeader(), answer.getHeader())
                .flag("succeeded", answer.getSucceeded())
                .array("responses", answer.getResponsesList(), JsonPrinter::response);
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
