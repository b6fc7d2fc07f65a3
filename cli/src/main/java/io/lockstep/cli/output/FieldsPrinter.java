package io.lockstep.cli.output;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmResponse;
import io.lockstep.api.DeleteRangeResponse;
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

/** The format {@code -w fields}, which prints each field on its own line. */
record FieldsPrinter() implements ResponsePrinter {
    @Override
    public void get(OutputBuffer out, RangeResponse answer) {
        header(out, answer.getHeader());
        answer.getKvsList().forEach(kv -> keyValue(out, "", kv));
        field(out, "More", answer.getMore());
        field(out, "Count", answer.getCount());
    }

    @Override
    public void put(OutputBuffer out, PutResponse answer) {
        header(out, answer.getHeader());
        if (answer.hasPrevKv()) {
            keyValue(out, "Prev", answer.getPrevKv());
        }
    }

    @Override
    public void delete(OutputBuffer out, DeleteRangeResponse answer) {
        header(out, answer.getHeader());
        field(out, "Deleted", answer.getDeleted());
        answer.getPrevKvsList().forEach(kv -> keyValue(out, "Prev", kv));
    }

    @Override
    public void txn(OutputBuffer out, TxnResponse answer) {
        header(out, answer.getHeader());
        field(out, "Succeeded", answer.getSucceeded());
        for (ResponseOp response : answer.getResponsesList()) {
            switch (response.getResponseCase()) {
                case RESPONSE_RANGE -> get(out, response.getResponseRange());
                case RESPONSE_PUT -> put(out, response.getResponsePut());
                case RESPONSE_DELETE_RANGE -> delete(out, response.getResponseDeleteRange());
                case RESPONSE_TXN -> txn(out, response.getResponseTxn());
                case RESPONSE_NOT_SET -> out.line("\"Unknown\" : \"\"");
            }
        }
    }

    @Override
    public void watch(OutputBuffer out, WatchResponse answer) {
        header(out, answer.getHeader());
        for (Event event : answer.getEventsList()) {
            field(out, "Type", event.getType().name());
            if (event.hasPrevKv()) {
                keyValue(out, "Prev", event.getPrevKv());
            }
            keyValue(out, "", event.getKv());
        }
    }

    @Override
    public void members(OutputBuffer out, MemberListResponse answer) {
        header(out, answer.getHeader());
        for (Member member : answer.getMembersList()) {
            field(out, "ID", Long.toUnsignedString(member.getID()));
            field(out, "Name", GoStyleFormat.quote(member.getName()));
            member.getPeerURLsList().forEach(url -> field(out, "PeerURL", GoStyleFormat.quote(url)));
            member.getClientURLsList().forEach(url -> field(out, "ClientURL", GoStyleFormat.quote(url)));
            field(out, "IsLearner", member.getIsLearner());
            out.line("");
        }
    }

    @Override
    public void alarms(OutputBuffer out, AlarmResponse answer) {
        header(out, answer.getHeader());
        for (AlarmMember alarm : answer.getAlarmsList()) {
            field(out, "MemberID", Long.toUnsignedString(alarm.getMemberID()));
            field(out, "AlarmType", alarm.getAlarm().name());
            out.line("");
        }
    }

    @Override
    public void moved(OutputBuffer out, long from, long to, MoveLeaderResponse answer) {
        throw new UnsupportedOutputFormat("-w fields and -w table have nothing to show here: use simple or json");
    }

    @Override
    public void status(OutputBuffer out, List<EndpointStatus> answers) {
        for (EndpointStatus answer : answers) {
            StatusResponse status = answer.status();
            header(out, status.getHeader());
            field(out, "Version", GoStyleFormat.quote(status.getVersion()));
            field(out, "DBSize", status.getDbSize());
            field(out, "Leader", Long.toUnsignedString(status.getLeader()));
            field(out, "IsLearner", status.getIsLearner());
            field(out, "RaftIndex", Long.toUnsignedString(status.getRaftIndex()));
            field(out, "RaftTerm", Long.toUnsignedString(status.getRaftTerm()));
            field(out, "RaftAppliedIndex", Long.toUnsignedString(status.getRaftAppliedIndex()));
            field(
                    out,
                    "Errors",
                    "["
                            + String.join(
                                    " ",
                                    status.getErrorsList().stream()
                                            .map(GoStyleFormat::quote)
                                            .toList()) + "]");
            field(out, "Endpoint", GoStyleFormat.quote(answer.endpoint()));
            out.line("");
        }
    }

    @Override
    public void hashes(OutputBuffer out, List<EndpointHash> answers) {
        for (EndpointHash answer : answers) {
            header(out, answer.hash().getHeader());
            field(out, "Endpoint", GoStyleFormat.quote(answer.endpoint()));
            field(out, "Hash", Integer.toUnsignedString(answer.hash().getHash()));
            out.line("");
        }
    }

    @Override
    public void health(OutputBuffer out, List<EndpointHealth> answers) {
        for (EndpointHealth answer : answers) {
            field(out, "Endpoint", GoStyleFormat.quote(answer.endpoint()));
            field(out, "Health", answer.healthy());
            field(out, "Took", GoStyleFormat.duration(answer.tookNanos()));
            field(out, "Error", answer.error());
            out.line("");
        }
    }

    static void header(OutputBuffer out, ResponseHeader header) {
        field(out, "ClusterID", Long.toUnsignedString(header.getClusterId()));
        field(out, "MemberID", Long.toUnsignedString(header.getMemberId()));
        field(out, "Revision", header.getRevision());
        field(out, "RaftTerm", Long.toUnsignedString(header.getRaftTerm()));
    }

    private static void keyValue(OutputBuffer out, String prefix, KeyValue kv) {
        field(out, prefix + "Key", GoStyleFormat.quote(kv.getKey()));
        field(out, prefix + "CreateRevision", kv.getCreateRevision());
        field(out, prefix + "ModRevision", kv.getModRevision());
        field(out, prefix + "Version", kv.getVersion());
        field(out, prefix + "Value", GoStyleFormat.quote(kv.getValue()));
        field(out, prefix + "Lease", kv.getLease());
    }

    static void field(OutputBuffer out, String name, Object value) {
        out.line("\"" + name + "\" : " + value);
    }
}
