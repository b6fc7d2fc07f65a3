package io.lockstep.proto.text;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import java.util.regex.Pattern;

/** Quotes a user's text for a command in a message, so that a shell passes it on unchanged. */
public final class ShellQuoting {
    /** Control characters, line separators, and characters that change the direction of text. */
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\u2028-\\u202e\\u2066-\\u2069]");

    private ShellQuoting() {}

    /** Returns the text as it is, unless it has control characters. Then it is quoted. */
    public static String visible(String text) {
        return CONTROL.matcher(text).find() ? of(text) : text;
    }

    public static String of(Object value) {
        return of(ByteString.copyFromUtf8(value.toString()));
    }

    /** The result is one line. Bytes that are not visible text are written in the form of bash and zsh. */
    public static String of(ByteString bytes) {
        String text = bytes.toStringUtf8();
        if (!bytes.isValidUtf8() || CONTROL.matcher(text).find()) {
            return "$'" + TextFormat.escapeBytes(bytes) + "'";
        }
        return text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
