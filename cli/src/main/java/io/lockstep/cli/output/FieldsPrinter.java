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
    public void get(OutputBuffer out, RangeResponse response) {
        header(out, response.getHeader());
        response.getKvsList().forEach(kv -> keyValue(out, "", kv));
        field(out, "More", response.getMore());
        field(out, "Count", response.getCount());
    }

    @Override
    public void put(OutputBuffer out, PutResponse response) {
        header(out, response.getHeader());
        if (response.hasPrevKv()) {
            keyValue(out, "Prev", response.getPrevKv());
        }
    }

    @Override
    public void delete(OutputBuffer out, DeleteRangeResponse response) {
        header(out, response.getHeader());
        field(out, "Deleted", response.getDeleted());
        response.getPrevKvsList().forEach(kv -> keyValue(out, "Prev", kv));
    }

    @Override
    public void txn(OutputBuffer out, TxnResponse response) {
        header(out, response.getHeader());
        field(out, "Succeeded", response.getSucceeded());
        for (ResponseOp step : response.getResponsesList()) {
            switch (step.getResponseCase()) {
                case RESPONSE_RANGE -> get(out, step.getResponseRange());
                case RESPONSE_PUT -> put(out, step.getResponsePut());
                case RESPONSE_DELETE_RANGE -> delete(out, step.getResponseDeleteRange());
                case RESPONSE_TXN -> txn(out, step.getResponseTxn());
                case RESPONSE_NOT_SET -> out.line("\"Unknown\" : \"\"");
            }
        }
    }

    @Override
    public void watch(OutputBuffer out, WatchResponse response) {
        header(out, response.getHeader());
        for (Event event : response.getEventsList()) {
            field(out, "Type", event.getType().name());
            if (event.hasPrevKv()) {
                keyValue(out, "Prev", event.getPrevKv());
            }
            keyValue(out, "", event.getKv());
        }
    }

    @Override
    public void members(OutputBuffer out, MemberListResponse response) {
        header(out, response.getHeader());
        for (Member member : response.getMembersList()) {
            field(out, "ID", Long.toUnsignedString(member.getID()));
            field(out, "Name", GoStyleFormat.quote(member.getName()));
            member.getPeerURLsList().forEach(url -> field(out, "PeerURL", GoStyleFormat.quote(url)));
            member.getClientURLsList().forEach(url -> field(out, "ClientURL", GoStyleFormat.quote(url)));
            field(out, "IsLearner", member.getIsLearner());
            out.line("");
        }
    }

    @Override
    public void alarms(OutputBuffer out, AlarmResponse response) {
        header(out, response.getHeader());
        for (AlarmMember alarm : response.getAlarmsList()) {
            field(out, "MemberID", Long.toUnsignedString(alarm.getMemberID()));
            field(out, "AlarmType", alarm.getAlarm().name());
            out.line("");
        }
    }

    @Override
    public void moved(OutputBuffer out, long from, long to, MoveLeaderResponse response) {
        throw new UnsupportedOutputFormat("-w fields and -w table have nothing to show here: use simple or json");
    }

    @Override
    public void status(OutputBuffer out, List<EndpointStatus> responses) {
        for (EndpointStatus response : responses) {
            StatusResponse status = response.status();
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
            field(out, "Endpoint", GoStyleFormat.quote(response.endpoint()));
            out.line("");
        }
    }

    @Override
    public void hashes(OutputBuffer out, List<EndpointHash> responses) {
        for (EndpointHash response : responses) {
            header(out, response.hash().getHeader());
            field(out, "Endpoint", GoStyleFormat.quote(response.endpoint()));
            field(out, "Hash", Integer.toUnsignedString(response.hash().getHash()));
            out.line("");
        }
    }

    @Override
    public void health(OutputBuffer out, List<EndpointHealth> responses) {
        for (EndpointHealth response : responses) {
            field(out, "Endpoint", GoStyleFormat.quote(response.endpoint()));
            field(out, "Health", response.healthy());
            field(out, "Took", GoStyleFormat.duration(response.tookNanos()));
            field(out, "Error", response.error());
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
