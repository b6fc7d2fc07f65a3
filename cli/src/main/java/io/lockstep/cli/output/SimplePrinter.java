package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import io.lockstep.api.AlarmResponse;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.Member;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.MoveLeaderResponse;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.StatusResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import java.util.List;

/** The default format, which prints each key and each value on its own line. */
record SimplePrinter(boolean hex, boolean valueOnly) implements ResponsePrinter {
    @Override
    public void get(OutputBuffer out, RangeResponse response) {
        response.getKvsList().forEach(kv -> keyValue(out, kv, valueOnly));
    }

    @Override
    public void put(OutputBuffer out, PutResponse response) {
        out.line("OK");
        if (response.hasPrevKv()) {
            keyValue(out, response.getPrevKv(), false);
        }
    }

    @Override
    public void delete(OutputBuffer out, DeleteRangeResponse response) {
        out.line(Long.toString(response.getDeleted()));
        response.getPrevKvsList().forEach(kv -> keyValue(out, kv, false));
    }

    @Override
    public void txn(OutputBuffer out, TxnResponse response) {
        out.line(response.getSucceeded() ? "SUCCESS" : "FAILURE");
        for (ResponseOp step : response.getResponsesList()) {
            out.line("");
            switch (step.getResponseCase()) {
                case RESPONSE_RANGE -> get(out, step.getResponseRange());
                case RESPONSE_PUT -> put(out, step.getResponsePut());
                case RESPONSE_DELETE_RANGE -> delete(out, step.getResponseDeleteRange());
                case RESPONSE_TXN -> txn(out, step.getResponseTxn());
                case RESPONSE_NOT_SET -> out.line("(no answer)");
            }
        }
    }

    @Override
    public void watch(OutputBuffer out, WatchResponse response) {
        for (Event event : response.getEventsList()) {
            out.line(event.getType().name());
            if (event.hasPrevKv()) {
                keyValue(out, event.getPrevKv(), valueOnly);
            }
            keyValue(out, event.getKv(), valueOnly);
        }
    }

    private void keyValue(OutputBuffer out, KeyValue kv, boolean withoutKey) {
        if (!withoutKey) {
            out.add(hex ? hex(kv.getKey()) : kv.getKey()).line("");
        }
        out.addLines(hex ? hex(kv.getValue()) : kv.getValue()).line("");
    }

    private static ByteString hex(ByteString bytes) {
        return ByteString.copyFromUtf8(GoStyleFormat.hex(bytes));
    }

    @Override
    public void members(OutputBuffer out, MemberListResponse response) {
        memberRows(response).forEach(row -> out.line(String.join(", ", row)));
    }

    /** Each line ends with a space, as in etcdctl. */
    @Override
    public void alarms(OutputBuffer out, AlarmResponse response) {
        response.getAlarmsList()
                .forEach(alarm -> out.line(
                        "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm() + " "));
    }

    @Override
    public void moved(OutputBuffer out, long from, long to, MoveLeaderResponse response) {
        out.line("Leadership transferred from " + GoStyleFormat.id(from) + " to " + GoStyleFormat.id(to));
    }

    @Override
    public void status(OutputBuffer out, List<EndpointStatus> responses) {
        statusRows(responses).forEach(row -> out.line(String.join(", ", row)));
    }

    @Override
    public void hashes(OutputBuffer out, List<EndpointHash> responses) {
        hashRows(responses).forEach(row -> out.line(String.join(", ", row)));
    }

    @Override
    public void health(OutputBuffer out, List<EndpointHealth> responses) {
        for (EndpointHealth response : responses) {
            out.line(
                    response.healthy()
                            ? response.endpoint() + " is healthy: successfully committed proposal: took = "
                                    + GoStyleFormat.duration(response.tookNanos())
                            : response.endpoint() + " is unhealthy: failed to commit proposal: " + response.error());
        }
    }

    static List<List<String>> memberRows(MemberListResponse response) {
        return response.getMembersList().stream().map(SimplePrinter::memberRow).toList();
    }

    private static List<String> memberRow(Member member) {
        return List.of(
                GoStyleFormat.id(member.getID()),
                member.getName().isEmpty() ? "unstarted" : "started",
                member.getName(),
                String.join(",", member.getPeerURLsList()),
                String.join(",", member.getClientURLsList()),
                Boolean.toString(member.getIsLearner()));
    }

    static List<List<String>> statusRows(List<EndpointStatus> responses) {
        return responses.stream().map(SimplePrinter::statusRow).toList();
    }

    private static List<String> statusRow(EndpointStatus response) {
        StatusResponse status = response.status();
        return List.of(
                response.endpoint(),
                GoStyleFormat.id(status.getHeader().getMemberId()),
                status.getVersion(),
                GoStyleFormat.size(status.getDbSize()),
                Boolean.toString(status.getLeader() == status.getHeader().getMemberId()),
                Boolean.toString(status.getIsLearner()),
                Long.toUnsignedString(status.getRaftTerm()),
                Long.toUnsignedString(status.getRaftIndex()),
                Long.toUnsignedString(status.getRaftAppliedIndex()),
                String.join(", ", status.getErrorsList()));
    }

    static List<List<String>> hashRows(List<EndpointHash> responses) {
        return responses.stream()
                .map(response -> List.of(
                        response.endpoint(),
                        Integer.toUnsignedString(response.hash().getHash())))
                .toList();
    }
}
