package io.lockstep.proto.text;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;

/** Quotes a user's text for a command in a message, so that a shell passes it on unchanged. */
public final class ShellQuoting {
    private ShellQuoting() {}

    public static String of(Object value) {
        return of(ByteString.copyFromUtf8(value.toString()));
    }

    /** The result is one line. Bytes that are not visible text are written in the form of bash and zsh. */
    public static String of(ByteString bytes) {
        String text = bytes.toStringUtf8();
        if (!bytes.isValidUtf8() || text.chars().anyMatch(Character::isISOControl)) {
            return "$'" + TextFormat.escapeBytes(bytes) + "'";
        }
        return text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
