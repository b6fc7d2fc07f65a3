package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.api.LeaseLeasesResponse;
import io.lockstep.api.LeaseRevokeResponse;
import io.lockstep.api.LeaseStatus;
import io.lockstep.api.LeaseTimeToLiveResponse;
import java.util.List;
import java.util.Locale;

/** Prints responses about leases as etcdctl does, including its three different spellings of JSON fields. */
public record LeasePrinter(Format format) {
    public void granted(OutputBuffer out, LeaseGrantResponse answer) {
        switch (format) {
            case simple -> out.line("lease " + id(answer.getID()) + " granted with TTL(" + answer.getTTL() + "s)");
            case json ->
                out.line(JsonPrinter.header(answer.getHeader())
                        .raw("ID", answer.getID())
                        .raw("TTL", answer.getTTL())
                        .raw("Error", "\"\"")
                        .toString());
            case fields -> {
                FieldsPrinter.header(out, answer.getHeader());
                FieldsPrinter.field(out, "ID", answer.getID());
                FieldsPrinter.field(out, "TTL", answer.getTTL());
            }
            case table -> throw new UnsupportedOutputFormat();
        }
    }

    public void revoked(OutputBuffer out, long id, LeaseRevokeResponse answer) {
        switch (format) {
            case simple -> out.line("lease " + id(id) + " revoked");
            case json -> out.line(JsonPrinter.withHeader(answer.getHeader()).toString());
            case fields -> FieldsPrinter.header(out, answer.getHeader());
            case table -> throw new UnsupportedOutputFormat();
        }
    }

    /** @param keys whether the user asked for the attached keys */
    public void timeToLive(OutputBuffer out, LeaseTimeToLiveResponse answer, boolean keys) {
        switch (format) {
            case simple -> simpleTimeToLive(out, answer, keys);
            case json ->
                out.line(JsonPrinter.header(answer.getHeader())
                        .raw("id", answer.getID())
                        .raw("ttl", answer.getTTL())
                        .raw("granted-ttl", answer.getGrantedTTL())
                        // etcdctl prints null if there are none.
                        .raw(
                                "keys",
                                answer.getKeysCount() == 0
                                        ? "null"
                                        : JsonObjectBuilder.array(answer.getKeysList(), JsonObjectBuilder::quote))
                        .toString());
            case fields -> {
                FieldsPrinter.header(out, answer.getHeader());
                FieldsPrinter.field(out, "ID", answer.getID());
                FieldsPrinter.field(out, "TTL", answer.getTTL());
                FieldsPrinter.field(out, "GrantedTTL", answer.getGrantedTTL());
                answer.getKeysList().forEach(key -> out.line("\"Key\" : " + GoStyleFormat.quote(key)));
            }
            case table -> throw new UnsupportedOutputFormat();
        }
    }

    private static void simpleTimeToLive(OutputBuffer out, LeaseTimeToLiveResponse answer, boolean keys) {
        if (answer.getTTL() == -1 && answer.getGrantedTTL() == 0) {
            out.line("lease " + id(answer.getID()) + " already expired");
            return;
        }
        out.add("lease " + id(answer.getID()) + " granted with TTL(" + answer.getGrantedTTL() + "s), remaining("
                + answer.getTTL() + "s)");
        if (keys) {
            out.add(", attached keys([");
            String between = "";
            for (ByteString key : answer.getKeysList()) {
                out.add(between).add(key);
                between = " ";
            }
            out.add("])");
        }
        out.line("");
    }

    public void list(OutputBuffer out, LeaseLeasesResponse answer) {
        List<Long> ids = answer.getLeasesList().stream().map(LeaseStatus::getID).toList();
        switch (format) {
            case simple -> {
                out.line("found " + ids.size() + " leases");
                ids.forEach(id -> out.line(id(id)));
            }
            case json ->
                out.line(JsonPrinter.header(answer.getHeader())
                        .raw("leases", JsonObjectBuilder.array(ids, id -> new JsonObjectBuilder().raw("id", id)))
                        .toString());
            case fields -> {
                FieldsPrinter.header(out, answer.getHeader());
                ids.forEach(id -> FieldsPrinter.field(out, "ID", id));
            }
            case table -> throw new UnsupportedOutputFormat();
        }
    }

    public void keptAlive(OutputBuffer out, LeaseKeepAliveResponse answer) {
        switch (format) {
            case simple -> out.line("lease " + id(answer.getID()) + " keepalived with TTL(" + answer.getTTL() + ")");
            case json ->
                out.line(JsonPrinter.header(answer.getHeader())
                        .raw("ID", answer.getID())
                        .raw("TTL", answer.getTTL())
                        .toString());
            case fields -> {
                FieldsPrinter.header(out, answer.getHeader());
                FieldsPrinter.field(out, "ID", answer.getID());
                FieldsPrinter.field(out, "TTL", answer.getTTL());
            }
            case table -> throw new UnsupportedOutputFormat();
        }
    }

    /** Reports that the lease has ended. The line is the same in every format. */
    public static void ended(OutputBuffer out, long id) {
        out.line("lease " + id(id) + " expired or revoked.");
    }

    private static String id(long id) {
        return String.format(Locale.ROOT, "%016x", id);
    }
}
