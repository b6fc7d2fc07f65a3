package io.lockstep.cli.usage;

import io.lockstep.client.Consistency;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses {@code --consistency}. It also accepts etcdctl's values {@code l} and {@code s}. */
public final class ConsistencyConverter implements ITypeConverter<Consistency> {
    private static final String BOUNDED = "bounded:";
    private static final String REVISION = "revision:";

    /** The values that completion offers. */
    public static final class Candidates implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of("linearizable", "stale", BOUNDED + "500ms", REVISION + "1")
                    .iterator();
        }
    }

    @Override
    public Consistency convert(String text) {
        if (text.startsWith(BOUNDED)) {
            return Consistency.atMost(new DurationConverter().convert(text.substring(BOUNDED.length())));
        }
        if (text.startsWith(REVISION)) {
            return Consistency.atLeast(revision(text.substring(REVISION.length())));
        }
        return switch (text) {
            case "l", "linearizable" -> Consistency.linearizable();
            case "s", "stale", "serializable" -> Consistency.stale();
            default ->
                throw new TypeConversionException(
                        "is none of linearizable (l: sees every acknowledged write), stale (s: may be out of date),"
                                + " bounded:500ms (at most 500 ms old) and revision:42 (at least at revision 42)");
        };
    }

    private static long revision(String text) {
        try {
            long revision = Long.parseLong(text);
            if (revision > 0) {
                return revision;
            }
        } catch (NumberFormatException bad) {
            // The exception below reports the error.
        }
        throw new TypeConversionException("has no revision: write revision:42");
    }
}
