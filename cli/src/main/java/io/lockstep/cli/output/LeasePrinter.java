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
    public void granted(OutputBuffer out, LeaseGrantResponse response) {
        switch (format) {
            case simple -> out.line("lease " + id(response.getID()) + " granted with TTL(" + response.getTTL() + "s)");
            case json ->
                out.line(JsonPrinter.header(response.getHeader())
                        .raw("ID", response.getID())
                        .raw("TTL", response.getTTL())
                        .raw("Error", "\"\"")
                        .toString());
            case fields -> {
                FieldsPrinter.header(out, response.getHeader());
                FieldsPrinter.field(out, "ID", response.getID());
                FieldsPrinter.field(out, "TTL", response.getTTL());
            }
            case table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    public void revoked(OutputBuffer out, long id, LeaseRevokeResponse response) {
        switch (format) {
            case simple -> out.line("lease " + id(id) + " revoked");
            case json -> out.line(JsonPrinter.withHeader(response.getHeader()).toString());
            case fields -> FieldsPrinter.header(out, response.getHeader());
            case table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    /** @param keys whether the user asked for the attached keys */
    public void timeToLive(OutputBuffer out, LeaseTimeToLiveResponse response, boolean keys) {
        switch (format) {
            case simple -> simpleTimeToLive(out, response, keys);
            case json ->
                out.line(JsonPrinter.header(response.getHeader())
                        .raw("id", response.getID())
                        .raw("ttl", response.getTTL())
                        .raw("granted-ttl", response.getGrantedTTL())
                        // etcdctl prints null if there are none.
                        .raw(
                                "keys",
                                response.getKeysCount() == 0
                                        ? "null"
                                        : JsonObjectBuilder.array(response.getKeysList(), JsonObjectBuilder::quote))
                        .toString());
            case fields -> {
                FieldsPrinter.header(out, response.getHeader());
                FieldsPrinter.field(out, "ID", response.getID());
                FieldsPrinter.field(out, "TTL", response.getTTL());
                FieldsPrinter.field(out, "GrantedTTL", response.getGrantedTTL());
                response.getKeysList().forEach(key -> out.line("\"Key\" : " + GoStyleFormat.quote(key)));
            }
            case table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    private static void simpleTimeToLive(OutputBuffer out, LeaseTimeToLiveResponse response, boolean keys) {
        if (response.getTTL() == -1 && response.getGrantedTTL() == 0) {
            out.line("lease " + id(response.getID()) + " already expired");
            return;
        }
        out.add("lease " + id(response.getID()) + " granted with TTL(" + response.getGrantedTTL() + "s), remaining("
                + response.getTTL() + "s)");
        if (keys) {
            out.add(", attached keys([");
            String between = "";
            for (ByteString key : response.getKeysList()) {
                out.add(between).add(key);
                between = " ";
            }
            out.add("])");
        }
        out.line("");
    }

    public void list(OutputBuffer out, LeaseLeasesResponse response) {
        List<Long> ids =
                response.getLeasesList().stream().map(LeaseStatus::getID).toList();
        switch (format) {
            case simple -> {
                out.line("found " + ids.size() + " leases");
                ids.forEach(id -> out.line(id(id)));
            }
            case json ->
                out.line(JsonPrinter.header(response.getHeader())
                        .raw("leases", JsonObjectBuilder.array(ids, id -> new JsonObjectBuilder().raw("id", id)))
                        .toString());
            case fields -> {
                FieldsPrinter.header(out, response.getHeader());
                ids.forEach(id -> FieldsPrinter.field(out, "ID", id));
            }
            case table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    public void keptAlive(OutputBuffer out, LeaseKeepAliveResponse response) {
        switch (format) {
            case simple ->
                out.line("lease " + id(response.getID()) + " keepalived with TTL(" + response.getTTL() + ")");
            case json ->
                out.line(JsonPrinter.header(response.getHeader())
                        .raw("ID", response.getID())
                        .raw("TTL", response.getTTL())
                        .toString());
            case fields -> {
                FieldsPrinter.header(out, response.getHeader());
                FieldsPrinter.field(out, "ID", response.getID());
                FieldsPrinter.field(out, "TTL", response.getTTL());
            }
            case table, protobuf -> throw new UnsupportedOutputFormat();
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
