package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import java.util.Locale;

/** The lines of {@code kv du}: an indented table, or one JSON object each. */
public record PrefixUsagePrinter(LsAndHistoryPrinter style) {
    private static final String COLUMNS = "%8s  %5s  %11s  %11s  ";

    public void print(OutputBuffer out, PrefixUsage all) {
        if (style.format() == Format.simple) {
            out.line(String.format(Locale.ROOT, COLUMNS, "BYTES", "SHARE", "KEYS", "WRITES") + "NAME");
        }
        print(out, all, 0, all.bytes());
    }

    private void print(OutputBuffer out, PrefixUsage usage, int depth, long allBytes) {
        if (style.format() == Format.json) {
            out.line(json(
                    new JsonObjectBuilder().textOrBytes(usage.isPrefix() ? "prefix" : "key", usage.name()),
                    usage,
                    depth));
        } else {
            out.line(figures(usage, depth, allBytes) + (usage.name().isEmpty() ? "(all keys)" : name(usage.name())));
        }
        usage.children().forEach(child -> print(out, child, depth + 1, allBytes));
        if (usage.others() > 0 && style.format() == Format.json) {
            out.line(json(new JsonObjectBuilder().number("others", usage.others()), usage.rest(), depth + 1));
        } else if (usage.others() > 0) {
            out.line(figures(usage.rest(), depth + 1, allBytes) + "(" + SitePrinter.number(usage.others()) + " more)");
        }
    }

    /** Quotes a name that contains unprintable bytes, so that it stays on its line. */
    private String name(ByteString name) {
        String quoted = GoStyleFormat.quote(name);
        return style.hex() ? GoStyleFormat.hex(name) : quoted.contains("\\") ? quoted : name.toStringUtf8();
    }

    private static String json(JsonObjectBuilder named, PrefixUsage usage, int depth) {
        return named.raw("depth", depth)
                .raw("keys", usage.keys())
                .raw("bytes", usage.bytes())
                .raw("writes", usage.writes())
                .toString();
    }

    private static String figures(PrefixUsage usage, int depth, long allBytes) {
        return String.format(
                        Locale.ROOT,
                        COLUMNS,
                        GoStyleFormat.size(usage.bytes()),
                        (allBytes == 0 ? 0 : Math.round(100.0 * usage.bytes() / allBytes)) + "%",
                        SitePrinter.number(usage.keys()),
                        SitePrinter.number(usage.writes()))
                + "  ".repeat(depth);
    }
}
