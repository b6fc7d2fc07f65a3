package io.lockstep.cli.usage;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Preserves the exact bytes of arguments. Keys and values may be any bytes, but the JVM decodes arguments by the
 * locale, and loses bytes that are invalid in it. So this class reads the kernel's copy of the command line. An
 * argument stays a string with one char per byte (ISO 8859-1) until it becomes a key, a value or a path.
 */
public final class RawArgumentBytes {
    private static final int MAX_COMMAND_LINE_BYTES = 8 << 20;
    private static final int MAX_QUOTED_CHARS = 60;

    private RawArgumentBytes() {}

    /** Returns the process's arguments with one char per byte. */
    public static String[] ofArguments(String[] decoded) {
        // A stream would slow down the start of every command.
        boolean ascii = true;
        for (String text : decoded) {
            ascii &= isAscii(text);
        }
        if (ascii) {
            return decoded;
        }
        String[] all = commandLine();
        if (all.length < decoded.length) {
            return Arrays.stream(decoded)
                    .map(text -> new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1))
                    .toArray(String[]::new);
        }
        return Arrays.copyOfRange(all, all.length - decoded.length, all.length);
    }

    private static String[] commandLine() {
        try (var in = Files.newInputStream(Path.of("/proc/self/cmdline"))) {
            String all = new String(in.readNBytes(MAX_COMMAND_LINE_BYTES), StandardCharsets.ISO_8859_1);
            String[] parts = all.split("\0", -1);
            // Each argument is ended by a zero byte, so the last part is empty and no argument.
            return Arrays.copyOf(parts, parts.length - 1);
        } catch (IOException noProc) {
            return new String[0];
        }
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    public static ByteString of(String argument) {
        return ByteString.copyFrom(argument, StandardCharsets.ISO_8859_1);
    }

    /** Decodes an argument that is text, such as a path, as UTF-8. */
    public static String text(String argument) {
        return new String(argument.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    /** Formats an argument for a message: decoded, shortened and in quotes. */
    public static String quoted(String argument) {
        return '"' + shortened(argument) + '"';
    }

    public static String shortened(String argument) {
        String text = text(argument);
        return text.codePointCount(0, text.length()) <= MAX_QUOTED_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_CHARS)) + "...";
    }

    /** Encodes text as UTF-8 with one char per byte. This is the inverse of {@link #text}. */
    public static String ofText(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
