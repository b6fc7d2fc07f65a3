package io.lockstep.console.data;

import com.google.protobuf.ByteString;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A key or a value for the page.
 *
 * @param base64 the exact bytes; null in a preview
 * @param text the bytes for a reader. Bytes that are not visible text are written as {@code \xNN}, and so is the
 *     backslash of a text that looks like that
 * @param plain whether the text is exactly the bytes, and a browser can edit it without changing any
 */
public record DisplayBytes(@Nullable String base64, String text, int size, boolean plain) {
    private static final int PREVIEW_CHARS = 300;

    private static final String LIKE_ESCAPE = "\\\\(?=x\\p{XDigit}{2})";

    /** Control characters, and the invisible ones that would make two keys look equal or reverse the text. */
    private static final Pattern HIDDEN = Pattern.compile("[\\p{Cc}\\p{Cf}&&[^\\n\\t\\u200c\\u200d]]|" + LIKE_ESCAPE);

    private static final Pattern NOT_ASCII = Pattern.compile("[^ -~]|" + LIKE_ESCAPE);
    private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

    static DisplayBytes value(ByteString bytes) {
        String text = text(bytes);
        return new DisplayBytes(
                base64(bytes), text, bytes.size(), ByteString.copyFromUtf8(text).equals(bytes));
    }

    /** As {@link #value}, but on one line, and a space at either end is escaped too. */
    static DisplayBytes key(ByteString bytes) {
        String text = text(bytes).replace("\n", "\\x0a").replace("\t", "\\x09").replaceAll("^ | $", "\\\\x20");
        return new DisplayBytes(
                base64(bytes), text, bytes.size(), ByteString.copyFromUtf8(text).equals(bytes));
    }

    /** Returns the start of a value. */
    public static DisplayBytes preview(ByteString bytes) {
        String text = text(bytes.isValidUtf8() ? bytes : bytes.substring(0, Math.min(bytes.size(), PREVIEW_CHARS + 1)));
        return new DisplayBytes(null, shortened(text, PREVIEW_CHARS), bytes.size(), false);
    }

    static String shortened(String text, int maxChars) {
        return text.length() <= maxChars ? text : text.substring(0, maxChars) + "…";
    }

    static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    static String text(ByteString bytes) {
        boolean isText = bytes.isValidUtf8();
        Charset charset = isText ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
        return (isText ? HIDDEN : NOT_ASCII)
                .matcher(bytes.toString(charset))
                .replaceAll(found ->
                        Matcher.quoteReplacement(ESCAPES.formatHex(found.group().getBytes(charset))));
    }
}
