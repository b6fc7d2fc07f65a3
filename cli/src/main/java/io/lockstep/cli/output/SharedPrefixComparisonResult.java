package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.proto.share.Conflict;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of comparing one shared prefix at two sites.
 *
 * @param keys how many keys exist or have a conflict at either site
 * @param different the keys that differ although each site has merged the other's changes
 * @param undecided how many keys differed, but perhaps only because their changes were in transit
 * @param obstacle why keys are undecided or nothing was compared; empty if the comparison is complete
 */
public record SharedPrefixComparisonResult(
        Between between, long keys, List<Difference> different, long undecided, String obstacle) {
    private static final int MOST_NAMED = 10;

    /** The prefix, and the names of the two sites. */
    public record Between(ByteString prefix, String here, String there) {}

    /** One key at one site. The entry is null if the key does not exist, and the conflict if it has none. */
    public record State(@Nullable KeyValue entry, @Nullable Conflict conflict) {
        /** Returns whether the value and the conflict are the same. Revisions differ between sites. */
        public boolean agreesWith(State other) {
            return Objects.equals(value(), other.value()) && Objects.equals(conflict, other.conflict);
        }

        private @Nullable ByteString value() {
            return entry == null ? null : entry.getValue();
        }

        private String text() {
            return (entry == null ? "no key" : SiteComparisonResult.shown(entry.getValue()))
                    + (conflict == null ? "" : " with a conflict (" + ConflictPrinter.summary(conflict) + ")");
        }
    }

    /** One key at both sites. */
    public record Difference(ByteString key, State here, State there) {}

    /** Returns the result for a peer that could not be compared at all. */
    public static SharedPrefixComparisonResult failed(Between between, String obstacle) {
        return new SharedPrefixComparisonResult(between, 0, List.of(), 0, obstacle);
    }

    public boolean isEqual() {
        return different.isEmpty() && obstacle.isEmpty();
    }

    public void print(OutputBuffer out, Format format) {
        switch (format) {
            case simple -> lines(out);
            case json -> out.line(json().toString());
            case fields, table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    private void lines(OutputBuffer out) {
        String what = between.prefix().toStringUtf8();
        String sites = between.here() + " and " + between.there();
        if (isEqual()) {
            out.line(what + " is equal at " + sites + ": " + SharedPrefixPrinter.count(keys, "key")
                    + " compared, with their conflicts");
        }
        if (!different.isEmpty()) {
            out.line(what + " differs between " + sites + " in " + SitePrinter.number(different.size()) + " of "
                    + SharedPrefixPrinter.count(keys, "key"));
            first().forEach(each -> out.line(
                    GoStyleFormat.quote(each.key()) + ": " + each.here().text() + " at " + between.here() + ", "
                            + each.there().text() + " at " + between.there()));
            if (different.size() > MOST_NAMED) {
                out.line("...");
            }
        }
        if (!obstacle.isEmpty()) {
            out.line(what + " is not verified at " + sites
                    + (undecided == 0
                            ? ""
                            : " for " + SitePrinter.number(undecided) + " of " + SharedPrefixPrinter.count(keys, "key"))
                    + ": " + obstacle);
        }
    }

    private List<Difference> first() {
        return different.stream().limit(MOST_NAMED).toList();
    }

    private JsonObjectBuilder json() {
        return new JsonObjectBuilder()
                .raw("equal", isEqual())
                .textOrBytes("prefix", between.prefix())
                .text("site", between.here())
                .text("peer", between.there())
                .number("keys", keys)
                .number("different", different.size())
                .number("undecided", undecided)
                .array(
                        "differences",
                        first(),
                        each -> new JsonObjectBuilder()
                                .textOrBytes("key", each.key())
                                .text("here", each.here().text())
                                .text("there", each.there().text()))
                .text("problem", obstacle);
    }
}
