package io.lockstep.cli.input;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;

/**
 * Reads a UTF-8 or UTF-16 file character by character. An invalid byte throws {@link IllegalArgumentException} only
 * when it is reached, so the caller knows its line. A {@code Reader} would throw up to a whole buffer earlier.
 */
final class UnicodeFileReader {
    static final int END = -1;

    private static final int BUFFER_SIZE = 64 << 10;

    private final InputStream in;
    private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_SIZE).flip();
    private final CharBuffer chars = CharBuffer.allocate(BUFFER_SIZE).flip();
    private final CharsetDecoder decoder;
    private boolean hasEnded;

    /** This and the other methods throw {@link UncheckedIOException} if the file can't be read. */
    UnicodeFileReader(InputStream in) {
        this.in = in;
        fill();
        decoder = charsetOf(bytes).newDecoder();
    }

    /** Windows PowerShell redirects output as UTF-16. JSON starts with a byte order mark or an ASCII character. */
    private static Charset charsetOf(ByteBuffer start) {
        if (start.remaining() < 2) {
            return UTF_8;
        }
        if (start.get(0) == 0 || start.get(0) == (byte) 0xfe) {
            return UTF_16BE;
        }
        return start.get(1) == 0 || start.get(0) == (byte) 0xff ? UTF_16LE : UTF_8;
    }

    /** The next character, or {@link #END}. */
    int peek() {
        while (!chars.hasRemaining()) {
            boolean failed = decoder.decode(bytes, chars.clear(), hasEnded).isError();
            if (chars.flip().hasRemaining()) {
                break;
            }
            if (failed) {
                throw new IllegalArgumentException(
                        "this is not " + decoder.charset() + ": the file is cut off, or has to be saved as UTF-8");
            }
            if (hasEnded) {
                return END;
            }
            fill();
        }
        return chars.get(chars.position());
    }

    /** Moves past the character that {@link #peek} returned. */
    void advance() {
        chars.position(chars.position() + 1);
    }

    /** Returns the next characters of the current line, for an error message. */
    String ahead(int most) {
        String rest = chars.subSequence(0, Math.min(most, chars.remaining())).toString();
        return rest.lines().findFirst().orElse("");
    }

    private void fill() {
        bytes.compact();
        try {
            int count = in.readNBytes(bytes.array(), bytes.position(), bytes.remaining());
            hasEnded = count < bytes.remaining();
            bytes.position(bytes.position() + count).flip();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
