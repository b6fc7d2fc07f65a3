package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of comparing two sites at one revision.
 *
 * @param keys how many keys were compared; 0 if the hashes were enough
 * @param different how many keys differ
 * @param first the first few keys that differ
 * @param sameHistory false if earlier versions of the keys are known to differ
 */
public record SiteComparisonResult(long revision, long keys, long different, List<Pair> first, boolean sameHistory) {
    private static final int LONGEST_VALUE = 60;

    /** One key at both sites. At most one side is null. */
    public record Pair(@Nullable KeyValue here, @Nullable KeyValue there) {
        public boolean isEqual() {
            return here != null && here.equals(there);
        }

        public ByteString key() {
            KeyValue any = here == null ? there : here;
            return any == null ? ByteString.EMPTY : any.getKey();
        }
    }

    public boolean isEqual() {
        return different == 0 && sameHistory;
    }

    /** @param here the display name of the first site */
    public void print(OutputBuffer out, Format format, String here, String there) {
        switch (format) {
            case simple -> lines(out, here, there);
            case json -> out.line(json(here, there).toString());
            case fields, table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    private void lines(OutputBuffer out, String here, String there) {
        String at = " at revision " + SitePrinter.number(revision);
        if (isEqual()) {
            out.line(here + " and " + there + " are equal" + at
                    + (keys == 0 ? ", by their hashes" : ": " + SitePrinter.number(keys) + " keys compared"));
        } else if (different == 0) {
            out.line("all " + SitePrinter.number(keys) + " keys of " + here + " and " + there + " are equal" + at
                    + ", but their earlier versions differ");
        } else {
            out.line(SitePrinter.number(different) + " of " + SitePrinter.number(keys) + " keys differ between " + here
                    + " and " + there + at);
            first.forEach(pair -> out.line(line(pair, here, there)));
            if (different > first.size()) {
                out.line("...");
            }
        }
    }

    private static String line(Pair pair, String here, String there) {
        KeyValue one = pair.here();
        KeyValue other = pair.there();
        String key = GoStyleFormat.quote(pair.key()) + ": ";
        if (one == null || other == null) {
            return key + "only at " + (one == null ? there : here);
        }
        List<String> fields = new ArrayList<>();
        compare(fields, "value", shown(one.getValue()), shown(other.getValue()));
        if (fields.isEmpty() && !one.getValue().equals(other.getValue())) {
            fields.add("values that begin alike");
        }
        compare(fields, "create revision", one.getCreateRevision(), other.getCreateRevision());
        compare(fields, "revision", one.getModRevision(), other.getModRevision());
        compare(fields, "version", one.getVersion(), other.getVersion());
        compare(fields, "lease", GoStyleFormat.id(one.getLease()), GoStyleFormat.id(other.getLease()));
        return key + String.join(", ", fields) + " (" + here + ", " + there + ")";
    }

    private static void compare(List<String> fields, String name, Object one, Object other) {
        if (!one.equals(other)) {
            fields.add(name + " " + one + " and " + other);
        }
    }

    static String shown(ByteString value) {
        return value.size() <= LONGEST_VALUE
                ? GoStyleFormat.quote(value)
                : GoStyleFormat.quote(value.substring(0, LONGEST_VALUE)) + "... (" + value.size() + " bytes)";
    }

    private JsonObjectBuilder json(String here, String there) {
        return new JsonObjectBuilder()
                .raw("equal", isEqual())
                .raw("revision", revision)
                .number("keys", keys)
                .number("different", different)
                .flag("history_differs", !sameHistory)
                .array("differences", first, pair -> json(pair, here, there));
    }

    private static JsonObjectBuilder json(Pair pair, String here, String there) {
        JsonObjectBuilder json = new JsonObjectBuilder().bytes("key", pair.key());
        if (pair.here() != null) {
            json.raw(here, JsonPrinter.keyValue(pair.here()));
        }
        return pair.there() == null ? json : json.raw(there, JsonPrinter.keyValue(pair.there()));
    }
}
