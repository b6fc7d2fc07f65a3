package io.lockstep.node.site.share;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.lockstep.node.base.LogTextEscaper;

/** Formats a prefix for a log line or the label of a metric. Different prefixes get different texts. */
public final class PrefixFormatter {
    private PrefixFormatter() {}

    /** Returns plain text as it is. Any other prefix is escaped as in C, and so has a backslash. */
    public static String of(ByteString prefix) {
        String text = prefix.toStringUtf8();
        boolean isPlain = prefix.isValidUtf8() && !LogTextEscaper.of(text).contains("\\");
        return isPlain ? text : TextFormat.escapeBytes(prefix);
    }
}
