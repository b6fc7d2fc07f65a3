package io.lockstep.cli.output;

import io.lockstep.api.AlarmResponse;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.MoveLeaderResponse;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchResponse;
import io.lockstep.text.TextTable;
import java.util.List;

/** The format {@code -w table}, for responses that have columns. */
record TablePrinter() implements ResponsePrinter {
    @Override
    public void get(OutputBuffer out, RangeResponse answer) {
        throw new UnsupportedOutputFormat();
    }

    @Override
    public void put(OutputBuffer out, PutResponse answer) {
        throw new UnsupportedOutputFormat();
    }

    @Override
    public void delete(OutputBuffer out, DeleteRangeResponse answer) {
        throw new UnsupportedOutputFormat();
    }

    @Override
    public void txn(OutputBuffer out, TxnResponse answer) {
        throw new UnsupportedOutputFormat();
    }

    @Override
    public void watch(OutputBuffer out, WatchResponse answer) {
        throw new UnsupportedOutputFormat();
    }

    @Override
    public void members(OutputBuffer out, MemberListResponse answer) {
        table(
                out,
                List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"),
                SimplePrinter.memberRows(answer));
    }

    @Override
    public void alarms(OutputBuffer out, AlarmResponse answer) {
        throw new UnsupportedOutputFormat();
    }

    @Override
    public void moved(OutputBuffer out, long from, long to, MoveLeaderResponse answer) {
        throw new UnsupportedOutputFormat("-w fields and -w table have nothing to show here: use simple or json");
    }

    @Override
    public void status(OutputBuffer out, List<EndpointStatus> answers) {
        table(
                out,
                List.of(
                        "ENDPOINT",
                        "ID",
                        "VERSION",
                        "DB SIZE",
                        "IS LEADER",
                        "IS LEARNER",
                        "RAFT TERM",
                        "RAFT INDEX",
                        "RAFT APPLIED INDEX",
                        "ERRORS"),
                SimplePrinter.statusRows(answers));
    }

    @Override
    public void hashes(OutputBuffer out, List<EndpointHash> answers) {
        table(out, List.of("ENDPOINT", "HASH"), SimplePrinter.hashRows(answers));
    }

    @Override
    public void health(OutputBuffer out, List<EndpointHealth> answers) {
        table(
                out,
                List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR"),
                answers.stream()
                        .map(answer -> List.of(
                                answer.endpoint(),
                                Boolean.toString(answer.healthy()),
                                GoStyleFormat.duration(answer.tookNanos()),
                                answer.error()))
                        .toList());
    }

    private static void table(OutputBuffer out, List<String> headings, List<List<String>> rows) {
        TextTable table = new TextTable(headings.toArray(String[]::new));
        rows.forEach(row -> table.row(row.stream().map(out::shown).toArray()));
        table.framed().forEach(out::line);
    }
}
