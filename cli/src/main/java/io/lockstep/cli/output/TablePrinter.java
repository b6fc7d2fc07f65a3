package io.lockstep.cli.output;

import io.lockstep.api.MemberListResponse;
import io.lockstep.api.MoveLeaderResponse;
import io.lockstep.text.TextTable;
import java.util.List;

/** The format {@code -w table}, for responses that have columns. */
record TablePrinter() implements ResponsePrinter {
    @Override
    public void members(OutputBuffer out, MemberListResponse response) {
        table(
                out,
                List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"),
                SimplePrinter.memberRows(response));
    }

    @Override
    public void moved(OutputBuffer out, long from, long to, MoveLeaderResponse response) {
        throw new UnsupportedOutputFormat("-w fields and -w table have nothing to show here: use simple or json");
    }

    @Override
    public void status(OutputBuffer out, List<EndpointStatus> responses) {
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
                SimplePrinter.statusRows(responses));
    }

    @Override
    public void hashes(OutputBuffer out, List<EndpointHash> responses) {
        table(out, List.of("ENDPOINT", "HASH"), SimplePrinter.hashRows(responses));
    }

    @Override
    public void health(OutputBuffer out, List<EndpointHealth> responses) {
        table(
                out,
                List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR"),
                responses.stream()
                        .map(response -> List.of(
                                response.endpoint(),
                                Boolean.toString(response.healthy()),
                                GoStyleFormat.duration(response.tookNanos()),
                                response.error()))
                        .toList());
    }

    private static void table(OutputBuffer out, List<String> headings, List<List<String>> rows) {
        TextTable table = new TextTable(headings.toArray(String[]::new));
        rows.forEach(row -> table.row(row.stream().map(out::shown).toArray()));
        table.framed().forEach(out::line);
    }
}
