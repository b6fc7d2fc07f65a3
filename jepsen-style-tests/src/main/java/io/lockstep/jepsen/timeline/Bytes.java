package io.lockstep.jepsen.timeline;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A key or a value of the user's, in bounded memory.
 *
 * @param start its first bytes, one to a character, so that strings sort as keys do
 * @param hash tells long ones with the same start apart
 */
public record Bytes(String start, int size, int hash) {
    private static final int MAX_KEPT_BYTES = 160;
    private static final int MAX_SHOWN_CHARS = 48;
    private static final Pattern NUMBER = Pattern.compile("\\p{XDigit}{8,}|\\d+");

    public static Bytes of(ByteString bytes) {
        ByteString start = bytes.substring(0, Math.min(bytes.size(), MAX_KEPT_BYTES));
        return new Bytes(start.toString(StandardCharsets.ISO_8859_1), bytes.size(), bytes.hashCode());
    }

    String text() {
        return new String(start.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    /** Keys are of one family if they differ only in their numbers. */
    String family() {
        return withoutNumbers(start);
    }

    static String withoutNumbers(String text) {
        return NUMBER.matcher(text).replaceAll("#");
    }

    String lastPart() {
        return start.substring(start.lastIndexOf('/') + 1);
    }

    /** Returns the words that follow a key with this value. */
    String asValue() {
        return size == 0 ? "" : " = " + quoted();
    }

    /** Returns one short line in backticks, with escapes for whatever a terminal would not show as text. */
    String quoted() {
        ByteString kept = ByteString.copyFrom(start, StandardCharsets.ISO_8859_1);
        // The cut may have split a character.
        boolean isText = kept.isValidUtf8() || (size > kept.size() && text().indexOf('\uFFFD') == text().length() - 1);
        StringBuilder shown = new StringBuilder("`");
        for (int next : (isText ? text() : start).codePoints().toArray()) {
            if (shown.length() > MAX_SHOWN_CHARS) {
                return shown + String.format(Locale.ROOT, "…` (%,d bytes)", size);
            }
            boolean plain = (isText || next < 0x80)
                    && !Character.isISOControl(next)
                    && Character.getType(next) != Character.FORMAT;
            shown.append(plain ? Character.toString(next) : String.format(next > 0xff ? "\\u%04x" : "\\x%02x", next));
        }
        return shown + "`";
    }
}
