package io.lockstep.node.site.share;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.lockstep.node.base.OneLine;

/** Writes a prefix for a log line or the label of a metric. Different prefixes get different texts. */
public final class PrefixText {
    private PrefixText() {}

    /** Returns plain text as it is. Any other prefix is escaped as in C, and so has a backslash. */
    public static String of(ByteString prefix) {
        String text = prefix.toStringUtf8();
        boolean isPlain = prefix.isValidUtf8() && !OneLine.of(text).contains("\\");
        return isPlain ? text : TextFormat.escapeBytes(prefix);
    }
}
